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
	if !c.admitsAdd(ev, at, deps) {
		return false
	}
	if cell.Now == nil {
		cell.Now = crdt.Shares{}
	}
	cell.Now.Put(at, ev.PN, deps)
	return false
}

func (counter) join(j *joint, ours, theirs *Row) {
	we, they := j.behind()
	now := crdt.JoinShares(sharesLeft(ours.Counter, we), sharesLeft(theirs.Counter, they), j.ours, j.theirs)
	if !j.deletions { // without deletions, shares only grow
		now = ours.Counter.Union(theirs.Counter)
	}
	if !maps.EqualFunc(now, ours.Counter, crdt.Share.Equal) {
		j.Rows.Counter[ours.Key] = &Cell[crdt.Shares]{Was: ours.Counter, Now: now}
	}
}

// survivingShares returns shares unchanged unless expired is true. An expiry drops all shares except those of unsynced
// epochs, which a deletion removes only as far as it has observed them.
func sharesLeft(shares crdt.Shares, expired bool) crdt.Shares {
	if expired {
		shares = maps.Clone(shares)
		maps.DeleteFunc(shares, func(log crdt.Origin, _ crdt.Share) bool { return !log.Unmet() })
	}
	return shares
}

func (counter) wantDeletion(r *Rows, key string, _ bool) { want(r.Counter, key) }
func (counter) wantExistence(r *Rows, key string)        { want(r.Counter, key) }
func (counter) missing(c *Cycle, key string) error {
	return goneUnless(c.Rows.Counter[key].Now.Exists())
}

func (counter) describe(p *Plan, ev *region.Event, _ func(crdt.Register)) {
	ev.DeletedShares = sharesLeft(p.Rows.Counter[ev.Key].Now, ev.Expired && ev.Generational).Live()
}

func (counter) delete(c *Cycle, d *deletion) {
	cell := c.Rows.Counter[d.Key]
	cell.Now = sharesLeft(cell.Now, d.endsGeneration() && d.begin())
	cell.Now.Take(d.Meta, d.taken, d.Deps)
	if len(d.taken) > 0 || !d.endsGeneration() {
		d.life.Begun = d.life.Begun.Join(crdt.Life{{Meta: d.Meta, Expired: d.Expired, Deps: d.Deps}})
	}
}
