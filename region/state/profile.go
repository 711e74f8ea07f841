package state

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

type profile struct{}

func (profile) want(r *Rows, w *region.Write)       { want(r.Profile, w.Key) }
func (profile) wantEvent(r *Rows, ev *region.Event) { want(r.Profile, ev.Key) }

func (profile) plan(p *Plan, w *region.Write) (region.Result, error) {
	stamp := p.stamp(p.Rows.Profile[w.Key].Now)
	return p.emit(region.Event{Kind: region.ProfilePut, Key: w.Key, Value: w.Value, Stamp: stamp}), nil
}

func (profile) apply(c *Cycle, ev *region.Event, at crdt.Meta, deps crdt.Vector) bool {
	c.put(c.Rows.life(region.Ref{Class: region.Profile, Key: ev.Key}), c.Rows.Profile[ev.Key], ev, at, deps)
	return true
}

func (profile) join(j *joint, ours, theirs *Row) {
	change(j.Rows.Profile, ours.Key, ours.Register, j.field(ours, theirs))
}

func (profile) wantDeletion(r *Rows, key string, _ bool) { want(r.Profile, key) }
func (profile) wantExistence(r *Rows, key string)        { want(r.Profile, key) }
func (profile) missing(c *Cycle, key string) error {
	return goneUnless(!c.Rows.Profile[key].Now.Empty())
}

func (profile) describe(p *Plan, ev *region.Event, spare func(crdt.Register)) {
	spare(p.Rows.Profile[ev.Key].Now)
}

func (profile) delete(c *Cycle, d *deletion) {
	if d.begin() {
		c.clear(d, "", c.Rows.Profile[d.Key])
	}
}
