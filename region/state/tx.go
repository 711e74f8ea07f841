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

	memberNamesByRecord map[region.Ref][]string      // the sorted names of each record's loaded tags or fields; built lazily
	readOnlyTexts       map[string]bool              // texts shared with another transaction, which must not be modified
	droppedTextRows     int                          // the number of rows of deleted texts dropped so far
	conditionValueBytes int                          // the size of the prefs encoded for failed conditions so far
	conflictIndex       map[logEntryAndRecordKey]int // indexes into Ledger.Conflicts, so that fields written together share one conflict record
}

// NewTx returns a transaction on the rows of localRegion.
func NewTx(localRegion string, rows *Rows) *Tx {
	return &Tx{Rows: rows, Ledger: LedgerDelta{EventCounts: map[LedgerKey]*EventCounts{}}, localRegion: localRegion}
}

// ApplyEntries applies the peers' entries in order, and lists the records that are lost to an expiry. It must precede
// the transaction's local writes.
func (c *Tx) ApplyEntries(entries ...*region.Entry) {
	c.Rows.copyValues()
	for _, e := range entries {
		for i := range e.Events {
			c.apply(&e.Events[i], crdt.Meta{Origin: e.Origin, Seq: e.Seq, Ordinal: e.FirstOrdinal + uint64(i)}, e.Deps)
		}
	}
	c.listLostRecords()
}

// apply merges one event into its row. If this region wrote the event, apply also counts it in the ledger (I9). Events
// recovered from a peer after a restore are counted too, because their counts were lost with them.
func (c *Tx) apply(ev *region.Event, at crdt.Meta, deps crdt.Vector) {
	class, own := ev.Class(), at.Origin.Region == c.localRegion
	if !own && c.Pins.IsPinned(class, ev.Key) {
		return // ignore a misconfigured peer's write to a key that only this region may store
	}
	at.Stamp = ev.Stamp
	remainsIdentifiable := c.applyToRows(ev, at, deps)
	if !own {
		return
	}
	tally := c.Ledger.countsFor(at.Origin, class)
	tally.Committed++
	switch {
	case ev.Kind == region.PinnedPlaceholder: // a peer has returned an event that this database lost, but without its data, which was never replicated
		tally.Lost++
	case !remainsIdentifiable:
		tally.Merged++
	}
}

// applyToRows applies an event according to its kind. It reports whether the event remains identifiable in a row,
// rather than being folded into an aggregate; see classRules.apply.
func (c *Tx) applyToRows(ev *region.Event, at crdt.Meta, deps crdt.Vector) (remainsIdentifiable bool) {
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

// recordLostWrite updates the ledger for a local write that lost a merge. It stores no conflict record for a key that
// must stay in this region, because other regions can read conflict records (I11).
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
