package state

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

type profileRules struct{}

func (profileRules) addWriteReads(r *Rows, w *region.Write)  { addToReadSet(r.Profile, w.Key) }
func (profileRules) addEventReads(r *Rows, ev *region.Event) { addToReadSet(r.Profile, ev.Key) }

func (profileRules) plan(p *Plan, w *region.Write) (region.Result, error) {
	stamp := p.nextStamp(p.Rows.Profile[w.Key].New)
	return p.emit(region.Event{Kind: region.ProfilePut, Key: w.Key, Value: w.Value, Stamp: stamp}), nil
}

func (profileRules) apply(c *Tx, ev *region.Event, at crdt.Meta, deps crdt.Vector) bool {
	c.putRegister(c.Rows.lifecycle(region.Ref{Class: region.Profile, Key: ev.Key}), c.Rows.Profile[ev.Key], ev, at, deps)
	return true
}

func (profileRules) join(j *snapshotMerger, ours, theirs *Row) {
	setIfChanged(j.Rows.Profile, ours.Key, ours.Register, j.joinRegister(ours, theirs))
}

func (profileRules) addDeletionReads(r *Rows, key string, _ bool) { addToReadSet(r.Profile, key) }
func (profileRules) addExistenceReads(r *Rows, key string)        { addToReadSet(r.Profile, key) }
func (profileRules) checkExists(c *Tx, key string) error {
	return notFoundUnless(!c.Rows.Profile[key].New.Empty())
}

func (profileRules) prepareDeletion(p *Plan, ev *region.Event, notePossibleSurvivor func(crdt.Register)) {
	notePossibleSurvivor(p.Rows.Profile[ev.Key].New)
}

func (profileRules) applyDeletion(c *Tx, d *deletionInProgress) {
	if d.storeTombstoneIfNewest() {
		c.applyDeletionToRegister(d, "", c.Rows.Profile[d.Key])
	}
}
