package state

import (
	"encoding/json/jsontext"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// deletionRules is implemented by the classes whose records can be deleted.
type deletionRules interface {
	// addDeletionReads adds the rows needed to delete the record to the read set. If maySoftDelete is true, the
	// deletion may leave rows to the garbage collector.
	addDeletionReads(r *Rows, key string, maySoftDelete bool)
	// addExistenceReads extends the read set by the rows needed to check whether the record exists.
	addExistenceReads(r *Rows, key string)
	// checkExists returns nil if the record exists, as defined by region.Item, and region.ErrNotFound if it does not.
	// It returns a region.RetryLaterError if the loaded rows are inconclusive.
	checkExists(c *Tx, key string) error
	// prepareDeletion fills in the class-specific fields of a deletion event. It calls notePossibleSurvivor for each
	// stored write that the deletion's timestamp may have to exceed.
	prepareDeletion(p *Plan, ev *region.Event, notePossibleSurvivor func(crdt.Register))
	// applyDeletion applies the deletion to the record's rows and to its tombstone metadata.
	applyDeletion(c *Tx, d *deletionInProgress)
}

func notFoundUnless(exists bool) error {
	if exists {
		return nil
	}
	return region.ErrNotFound
}

// deletionInProgress holds the working state while a RecordDelete event is applied.
type deletionInProgress struct {
	region.Ref
	crdt.Deletion
	usesGenerationFormat bool // true if the deletion may soft-delete rows; a copy of region.Event.UsesGenerationFormat
	deletedShares        crdt.Counter
	lifecycle            *Lifecycle // the record's deletion and expiry metadata, modified in place
	previousLifecycle    Lifecycle  // the record's deletion and expiry metadata before this deletion
}

func (c *Tx) applyDeletion(ev *region.Event, at crdt.Meta, deps crdt.Vector) {
	ref := region.Ref{Class: ev.RecordClass, Key: ev.Key}
	d := &deletionInProgress{Ref: ref, Deletion: crdt.Deletion{Meta: at, Expired: ev.Expired, Deps: deps}, usesGenerationFormat: ev.UsesGenerationFormat, deletedShares: ev.DeletedShares, lifecycle: c.Rows.lifecycle(ref)}
	if ev.ExpiryRank != nil {
		d.ExpiryRank = *ev.ExpiryRank
	}
	c.noteDeletion(d)
	deletionRulesOf(ev.RecordClass).applyDeletion(c, d)
}

// removesConcurrentWrites reports whether d removes concurrent writes too, rather than only the writes that it had observed.
func (d *deletionInProgress) removesConcurrentWrites() bool {
	return deletionBeatsConcurrentWrites(d.Class) || d.Expired && d.usesGenerationFormat
}

// storeTombstoneIfNewest stores d as the record's tombstone if d wins against the stored tombstone, and reports whether it
// won. Equivalent tombstones are merged. Regions thus converge in any delivery order (I7).
func (d *deletionInProgress) storeTombstoneIfNewest() bool {
	present, next := d.lifecycle.winningTombstones(d.Class), crdt.Lifecycle{d.Deletion}
	if next.Compare(*present) <= 0 {
		*present = present.Join(next)
		return false
	}
	d.previousLifecycle, *present = *d.lifecycle, next
	d.lifecycle.Expiry, d.lifecycle.RevivableWrites, d.lifecycle.EmptiedBy = d.survivingWrite(expiryPseudoField, d.previousLifecycle.Expiry), nil, crdt.Meta{}
	return true
}

// survivingWrite returns the content of a field after its record is deleted. r is the previous content. The result is
// empty, except for the rare concurrent writes that crdt.Lifecycle.Spares exempts from deletion.
func (d *deletionInProgress) survivingWrite(field string, r crdt.Register) crdt.Register {
	if kept := d.previousLifecycle.survivingWrite(field, r, crdt.Lifecycle{d.Deletion}); !d.Saw(kept.Meta) {
		return kept
	}
	return crdt.Register{}
}

// remoteExpiryStamp returns the timestamp at which the record expired, if another region had set the expiry. Otherwise
// it returns 0. Local writes after that time were made unaware of the expiry, and are reported as conflicts.
func (d *deletionInProgress) remoteExpiryStamp(localRegion string) crdt.Stamp {
	if !d.Expired || d.previousLifecycle.Expiry.Origin.Region == localRegion {
		return 0
	}
	return crdt.StampAt(d.Start().Time().Add(time.Millisecond)) - 1
}

// applyDeletionToRegister applies the winning deletion of a record to one of its fields, and counts the removed write in the
// ledger.
func (c *Tx) applyDeletionToRegister(d *deletionInProgress, field string, cell *RowChange[crdt.Register]) {
	was := cell.New
	if cell.New = d.survivingWrite(field, was); cell.New == was {
		return
	}
	if !was.Empty() {
		c.recordDeletedWrite(d.Class, Member{d.Key, field}, was, d.lifecycle.LastDeletion, d.remoteExpiryStamp(c.localRegion))
	}
	if back := cell.New.Origin; back.Region == c.localRegion { // an overwritten local write is the field's value again; count it anew to keep the ledger balanced
		c.Ledger.countsFor(back, d.Class).Committed++
	}
}

// recordDeletedWrite updates the ledger for a write that a deletion has removed. The write is a conflict if it was
// concurrent with the deletion, or later than a non-zero expiredAt. The removal of a field never conflicts with an expiry.
func (c *Tx) recordDeletedWrite(class region.Class, m Member, write crdt.Register, by crdt.Lifecycle, expiredAt crdt.Stamp) {
	if len(by) == 0 || write.Null && by[0].Expired || by.Saw(write.Meta) && (expiredAt == 0 || write.Stamp <= expiredAt) {
		c.RecordRemoval(class, write)
	} else {
		c.recordLossToDeletion(class, m, write, by[0].Meta)
	}
}

// recordLossToDeletion records a conflict for a write that lost to a concurrent deletion, and counts it in the ledger.
// It ignores writes of other regions.
func (c *Tx) recordLossToDeletion(class region.Class, m Member, write crdt.Register, by crdt.Meta) {
	if write.Origin.Region == c.localRegion {
		c.Ledger.countsFor(write.Origin, class).Add(crdt.Concurrent, 1)
		c.addDeletionConflict(class, m, write, by)
	}
}

// logEntryAndRecordKey identifies the writes of one log entry to one record.
type logEntryAndRecordKey struct {
	key string
	region.Position
}

// maxConflictBytes limits the size of a conflict record that combines several lost fields of a prefs object. Further
// fields go into a new conflict record.
const maxConflictBytes = 64 << 10

// addDeletionConflict adds a conflict record for a local write that lost to a deletion. All fields that one log entry
// wrote to a prefs object are combined into one conflict record.
func (c *Tx) addDeletionConflict(class region.Class, m Member, write crdt.Register, by crdt.Meta) {
	if c.Pins.IsPinned(class, m.Key) {
		return
	}
	if class == region.Prefs {
		entry, member := logEntryAndRecordKey{m.Key, region.Position{Origin: write.Origin, Seq: write.Seq}}, jsonMember(m.Name, write)
		if at, listed := c.conflictIndex[entry]; listed && len(c.Ledger.Conflicts[at].Loser.Value) < maxConflictBytes {
			object := &c.Ledger.Conflicts[at].Loser.Value
			*object = (*object)[:len(*object)-1] + "," + member + "}"
			return
		}
		if c.conflictIndex == nil {
			c.conflictIndex = map[logEntryAndRecordKey]int{}
		}
		c.conflictIndex[entry] = len(c.Ledger.Conflicts)
		write.Value, write.Null = "{"+member+"}", false
	}
	loss := crdt.Loss{Loser: write, Winner: crdt.Register{Meta: by, Null: true}, Verdict: crdt.Concurrent}
	c.Ledger.Conflicts = append(c.Ledger.Conflicts, Conflict{Class: class, Member: Member{Key: m.Key}, Loss: loss})
}

func jsonMember(name string, r crdt.Register) string {
	if r.Null {
		return jsonString(name) + ":null"
	}
	return jsonString(name) + ":" + r.Value
}

func jsonString(s string) string {
	quoted, _ := jsontext.AppendQuote(nil, s) // the only error is invalid UTF-8, which AppendQuote replaces
	return string(quoted)
}
