package state

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

// Cycle applies events to rows. One serves one transaction.
type Cycle struct {
	Rows    *Rows
	Account Account

	// Pins are the keys that stay in this region. Others get no event of them, and change none (I11).
	Pins region.Pins

	self string      // the region whose events the account has
	log  crdt.Origin // that a Plan appends to

	members  map[region.Ref][]string // the names in Rows.Tags and Rows.Prefs, sorted; nil until they are needed
	borrowed map[string]bool         // texts of another cycle, which this one must not change
	dropped  int                     // rows of deleted texts
	listed   map[entryOfKey]int      // indices of Account.Conflicts
}

// NewCycle works on rows for the region of that name.
func NewCycle(self string, rows *Rows) *Cycle {
	return &Cycle{Rows: rows, Account: Account{Tallies: map[Book]*Tally{}}, self: self}
}

// ApplyEntry applies the events of e, in order.
func (c *Cycle) ApplyEntry(e *region.Entry) {
	for i := range e.Events {
		c.apply(&e.Events[i], crdt.Meta{Origin: e.Origin, Seq: e.Seq, Ordinal: e.FirstOrdinal + uint64(i)}, e.Deps)
	}
}

// apply merges one event into its row. at has everything but the stamp, which is in the event. An event
// of this region counts as committed, even if it is of a former log and comes back from a peer: a
// database restored from before that event lacks its counts too (I9).
func (c *Cycle) apply(ev *region.Event, at crdt.Meta, deps crdt.Vector) {
	class, own := ev.Class(), at.Origin.Region == c.self
	if !own && c.Pins.Keep(class, ev.Key) {
		return // a region that has, or had, another topology.yaml began a record of its own
	}
	at.Stamp = ev.Stamp
	named := c.change(ev, at, deps)
	if !own {
		return
	}
	tally := c.Account.tally(at.Origin, class)
	tally.Committed++
	switch {
	case ev.Kind == region.Withheld: // it comes back to a database from before it, and nobody else has it
		tally.Lost++
	case !named:
		tally.Merged++
	}
}

// change is rules.apply for an event of any kind.
func (c *Cycle) change(ev *region.Event, at crdt.Meta, deps crdt.Vector) (named bool) {
	if version := ev.Format(); version >= format.Deletion {
		c.Rows.Format = max(c.Rows.Format, version)
	}
	switch ev.Kind {
	case region.Withheld:
		return false
	case region.RecordDelete:
		c.delete(ev, at, deps)
	case region.ExpirySet:
		c.setExpiry(ev, at, deps)
	default:
		if ev.Class().Deletable() && ev.Kind != region.TagRemove {
			c.Rows.life(region.Ref{Class: ev.Class(), Key: ev.Key}).Emptied = crdt.Meta{}
		}
		return rulesOf(ev.Class()).apply(c, ev, at, deps)
	}
	return false
}

// put merges the event of a register into a record with that life.
func (c *Cycle) put(life *Life, cell *Cell[crdt.Register], ev *region.Event, at crdt.Meta, deps crdt.Vector) {
	arriving, m := crdt.Register{Meta: at, Value: ev.Value, Null: ev.Null}, Member{ev.Key, ev.Member}
	if !life.Begun.Admits(at, deps) {
		c.loseToDeletion(ev.Class(), m, arriving, life.Begun[0].Meta)
		return
	}
	winner, loss, lost := crdt.Put(cell.Now, arriving, deps)
	cell.Now = winner
	if lost {
		life.lost(m.Name, loss)
		c.lose(ev.Class(), m, loss)
	}
}

// lose records a lost write, if it is this region's. What others may not have is only counted: consoles list conflicts elsewhere.
func (c *Cycle) lose(class region.Class, m Member, loss crdt.Loss) {
	if loss.Loser.Origin.Region != c.self {
		return
	}
	if class == region.Handle {
		loss = lostClaim(loss)
	}
	c.Account.tally(loss.Loser.Origin, class).End(loss.Verdict, 1)
	if loss.Verdict != crdt.Superseded && !c.Pins.Keep(class, m.Key) {
		c.Account.Conflicts = append(c.Account.Conflicts, Conflict{Class: class, Member: m, Loss: loss})
	}
}

// Collect records a write that a deletion has taken, or a tombstone that is deleted because every region has it.
func (c *Cycle) Collect(class region.Class, tombstone crdt.Register) {
	if tombstone.Origin.Region == c.self {
		c.Account.tally(tombstone.Origin, class).End(crdt.Removed, 1)
	}
}
