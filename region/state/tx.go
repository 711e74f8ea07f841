package state

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

// Tx applies events to the in-memory rows of one database transaction, and accumulates the matching ledger changes. The
// store must commit Rows and Ledger together, so that the ledger always agrees with the rows (I9).
type Tx struct {
	Rows   *Rows
	Ledger LedgerDelta

	// Pins selects the keys that are pinned to this region. Events on these keys are never replicated, and events from
	// other regions never change them (I11).
	Pins region.Pins

	localRegion string      // the name of this region; Ledger counts only its events
	localOrigin crdt.Origin // the log to which local writes are appended; zero if the transaction makes no local writes

	memberNamesByRecord map[region.Ref][]string // the sorted names of each record's loaded tags or fields; built lazily
	readOnlyTexts       map[string]bool         // texts shared with another transaction, which must not be modified
	droppedTextRows     int                     // the number of rows of deleted texts dropped so far
	conflictIndex       map[entryAndKey]int     // the index in Ledger.Conflicts of the conflict that combines the lost fields of one log entry and prefs record
}

// NewTx returns a transaction on rows for the region named self.
func NewTx(self string, rows *Rows) *Tx {
	return &Tx{Rows: rows, Ledger: LedgerDelta{EventCounts: map[LedgerKey]*EventCounts{}}, localRegion: self}
}

// ApplyEntry applies the events of e, in order.
func (c *Tx) ApplyEntry(e *region.Entry) {
	for i := range e.Events {
		c.apply(&e.Events[i], crdt.Meta{Origin: e.Origin, Seq: e.Seq, Ordinal: e.FirstOrdinal + uint64(i)}, e.Deps)
	}
}

// apply merges one event into its row, and counts the event in the ledger if this region wrote it. The parameter at
// gives the event's log position.
//
// That includes this region's own old events that a peer sends back after a restore, because the restored database
// lacks their counts too (I9).
func (c *Tx) apply(ev *region.Event, at crdt.Meta, deps crdt.Vector) {
	class, own := ev.Class(), at.Origin.Region == c.localRegion
	if !own && c.Pins.IsPinned(class, ev.Key) {
		return // the key is pinned here, but a region with a different topology.yaml wrote it
	}
	at.Stamp = ev.Stamp
	tracked := c.applyToRows(ev, at, deps)
	if !own {
		return
	}
	tally := c.Ledger.countsFor(at.Origin, class)
	tally.Committed++
	switch {
	case ev.Kind == region.PinnedPlaceholder: // the key was never replicated, so a restored database gets back only a placeholder, and the data is lost
		tally.Lost++
	case !tracked:
		tally.Merged++
	}
}

// applyToRows applies an event according to its kind. It reports whether the event remains identifiable in a row,
// rather than being folded into an aggregate; see classRules.apply.
func (c *Tx) applyToRows(ev *region.Event, at crdt.Meta, deps crdt.Vector) (tracked bool) {
	if version := ev.MinFormat(); version >= format.Deletion {
		c.Rows.NewestAppliedFormat = max(c.Rows.NewestAppliedFormat, version)
	}
	switch ev.Kind {
	case region.PinnedPlaceholder:
		return false
	case region.RecordDelete:
		c.applyDeletion(ev, at, deps)
	case region.ExpirySet:
		c.applyExpiry(ev, at, deps)
	default:
		if ev.Class().Deletable() && ev.Kind != region.TagRemove {
			c.Rows.lifecycle(region.Ref{Class: ev.Class(), Key: ev.Key}).EmptiedBy = crdt.Meta{}
		}
		return rulesOf(ev.Class()).apply(c, ev, at, deps)
	}
	return false
}

// putRegister merges a last-writer-wins event into a row, and records the losing write. An event that the record's
// latest deletion suppresses (see crdt.Lifecycle.Admits) loses to that deletion instead.
func (c *Tx) putRegister(lifecycle *Lifecycle, cell *RowChange[crdt.Register], ev *region.Event, at crdt.Meta, deps crdt.Vector) {
	arriving, m := crdt.Register{Meta: at, Value: ev.Value, Null: ev.Null}, Member{ev.Key, ev.Member}
	if !lifecycle.LastDeletion.Admits(at, deps) {
		c.recordLossToDeletion(ev.Class(), m, arriving, lifecycle.LastDeletion[0].Meta)
		return
	}
	winner, loss, lost := crdt.Put(cell.New, arriving, deps)
	cell.New = winner
	if lost {
		lifecycle.keepLoserIfRevivable(m.Name, loss)
		c.recordLostWrite(ev.Class(), m, loss)
	}
}

// recordLostWrite counts a write that lost a merge in the ledger, if this region wrote it. For a key that is pinned to
// this region it stores no conflict record, because dashboards in other regions display conflicts with their values
// (I11).
func (c *Tx) recordLostWrite(class region.Class, m Member, loss crdt.Loss) {
	if loss.Loser.Origin.Region != c.localRegion {
		return
	}
	if class == region.Handle {
		loss = stripReservations(loss)
	}
	c.Ledger.countsFor(loss.Loser.Origin, class).Add(loss.Verdict, 1)
	if loss.Verdict != crdt.Superseded && !c.Pins.IsPinned(class, m.Key) {
		c.Ledger.Conflicts = append(c.Ledger.Conflicts, Conflict{Class: class, Member: m, Loss: loss})
	}
}

// RecordRemoval counts a write of this region as removed in the ledger. The write was either deleted, or is a tombstone
// that is being garbage-collected.
func (c *Tx) RecordRemoval(class region.Class, tombstone crdt.Register) {
	if tombstone.Origin.Region == c.localRegion {
		c.Ledger.countsFor(tombstone.Origin, class).Add(crdt.Removed, 1)
	}
}
