package state

import (
	"fmt"
	"maps"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

type counter struct{}

func (counter) want(r *Rows, w *region.Write)       { want(r.Counter, w.Key) }
func (counter) wantEvent(r *Rows, ev *region.Event) { want(r.Counter, ev.Key) }

func (counter) plan(p *Plan, w *region.Write) (region.Result, error) {
	cell := p.Rows.Counter[w.Key]
	pn, ok := cell.Now.Add(p.Entry.Origin, w.By)
	if !ok {
		return region.Result{}, fmt.Errorf("%w: %s", region.ErrOverflow, w.Key)
	}
	result := p.emit(region.Event{Kind: region.CounterSet, Key: w.Key, PN: pn})
	result.Value = cell.Now.Value().String()
	return result, nil
}

func (counter) apply(c *Cycle, ev *region.Event, at crdt.Meta, deps crdt.Vector) bool {
	cell := c.Rows.Counter[ev.Key]
	if cell.Now == nil {
		cell.Now = crdt.Shares{}
	}
	cell.Now.Put(at, ev.PN, deps)
	return false
}

func (counter) join(j *joint, ours, theirs *Row) {
	now := crdt.JoinShares(ours.Counter, theirs.Counter, j.ours, j.theirs)
	if !j.deletions { // no share has ended
		now = ours.Counter.Union(theirs.Counter)
	}
	if !maps.EqualFunc(now, ours.Counter, crdt.Share.Equal) {
		j.Rows.Counter[ours.Key] = &Cell[crdt.Shares]{Was: ours.Counter, Now: now}
	}
}

func (counter) wantRecord(r *Rows, key string, _ bool) { want(r.Counter, key) }
func (counter) missing(c *Cycle, key string) error {
	return goneUnless(c.Rows.Counter[key].Now.Exists())
}

func (counter) describe(p *Plan, ev *region.Event) { ev.Taken = p.Rows.Counter[ev.Key].Now.Live() }

func (counter) delete(c *Cycle, d *deletion) {
	c.Rows.Counter[d.Key].Now.Take(d.Meta, d.taken, d.Deps)
	d.life.Begun = d.life.Begun.Join(crdt.Life{d.Deletion})
}
