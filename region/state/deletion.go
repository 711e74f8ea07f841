package state

import (
	"time"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// deletionRules is implemented by the classes whose records can be deleted.
type deletionRules interface {
	// addDeletionReads adds the rows that a deletion of key needs to the read set. Unless mayHide is set, the deletion
	// must drop all rows of the record in one transaction.
	addDeletionReads(r *Rows, key string, mayHide bool)
	// addExistenceReads adds the rows that checkMustExist needs to the read set.
	addExistenceReads(r *Rows, key string)
	// checkMustExist returns nil if the record exists, as defined by region.Item, and region.ErrNotFound if it does not. It
	// returns a region.RetryLaterError if the loaded rows are inconclusive.
	checkExists(c *Tx, key string) error
	// prepareDeletion completes the deletion event ev with the counter shares that it removes, and calls spare for each
	// stored write that might survive the deletion.
	prepareDeletion(p *Plan, ev *region.Event, spare func(crdt.Register))
	// applyDeletion applies d to the record's rows and lifecycle.
	applyDeletion(c *Tx, d *deletion)
}

func notFoundUnless(exists bool) error {
	if exists {
		return nil
	}
	return region.ErrNotFound
}

// deletion holds the working state while a RecordDelete event is applied.
type deletion struct {
	region.Ref
	crdt.Deletion
	generational  bool // see region.Event.Generational
	deletedShares crdt.Counter
	lifecycle     *Lifecycle // the record's lifecycle, modified in place
	previous      Lifecycle  // the lifecycle before the deletion; set by beginGeneration
}

func (c *Tx) applyDeletion(ev *region.Event, at crdt.Meta, deps crdt.Vector) {
	ref := region.Ref{Class: ev.RecordClass, Key: ev.Key}
	d := &deletion{Ref: ref, Deletion: crdt.Deletion{Meta: at, Expired: ev.Expired, Deps: deps}, generational: ev.Generational, deletedShares: ev.DeletedShares, lifecycle: c.Rows.lifecycle(ref)}
	if ev.ExpiryRank != nil {
		d.ExpiryRank = *ev.ExpiryRank
	}
	deletionRulesOf(ev.RecordClass).applyDeletion(c, d)
}

// endsGeneration reports whether d removes concurrent writes too, rather than only the writes that it had observed.
func (d *deletion) endsGeneration() bool {
	return deletionWins(d.Class) || d.Expired && d.generational
}

// beginGeneration starts a new generation of the record if d outranks the stored deletion, and reports whether it did.
// An equivalent deletion is merged into the stored one, and a lower-ranked one is ignored, so all regions reach the
// same generation in any delivery order (I7).
func (d *deletion) beginGeneration() bool {
	present, next := d.lifecycle.generation(d.Class), crdt.Lifecycle{d.Deletion}
	if next.Compare(*present) <= 0 {
		*present = present.Join(next)
		return false
	}
	d.previous, *present = *d.lifecycle, next
	d.lifecycle.Expiry, d.lifecycle.Shadows, d.lifecycle.Emptied = d.survivor(expiryField, d.previous.Expiry), nil, crdt.Meta{}
	return true
}

// survivor returns the write that field has in the new generation, given that it held r before. A write survives only
// if the deletion spares it and had not observed it. Otherwise the result is empty.
func (d *deletion) survivor(field string, r crdt.Register) crdt.Register {
	if kept := d.previous.survivor(field, r, crdt.Lifecycle{d.Deletion}); !d.Saw(kept.Meta) {
		return kept
	}
	return crdt.Register{}
}

// lateWriteThreshold returns the stamp above which writes of the named region were made without knowing that the record
// had expired. Such writes are reported as conflicts. It returns 0 if d is not an expiry deletion, or if that region
// set the expiry itself.
func (d *deletion) lateWriteThreshold(name string) crdt.Stamp {
	if !d.Expired || d.previous.Expiry.Origin.Region == name {
		return 0
	}
	return crdt.StampAt(d.Start().Time().Add(time.Millisecond)) - 1
}

// clearRegister applies the deletion d, which has begun a new generation, to the register of one field, and updates the
// ledger.
func (c *Tx) clearRegister(d *deletion, field string, cell *Cell[crdt.Register]) {
	was := cell.New
	if cell.New = d.survivor(field, was); cell.New == was {
		return
	}
	if !was.Empty() {
		c.recordDeleted(d.Class, Member{d.Key, field}, was, d.lifecycle.LastDeletion, d.lateWriteThreshold(c.localRegion))
	}
	if back := cell.New.Origin; back.Region == c.localRegion { // a revived shadow was already counted as lost, so it counts as a new event
		c.Ledger.tally(back, d.Class).Committed++
	}
}

// recordDeleted adds a write that the deletion by has removed to the ledger. The write is a conflict if the deletion
// had not observed it, or if late is set and the write's stamp is above it.
func (c *Tx) recordDeleted(class region.Class, m Member, write crdt.Register, by crdt.Lifecycle, late crdt.Stamp) {
	if len(by) == 0 || by.Saw(write.Meta) && (late == 0 || write.Stamp <= late) {
		c.RecordRemoval(class, write)
	} else {
		c.loseToDeletion(class, m, write, by[0].Meta)
	}
}

// loseToDeletion counts and lists a write of this region that lost to the concurrent deletion by.
func (c *Tx) loseToDeletion(class region.Class, m Member, write crdt.Register, by crdt.Meta) {
	if write.Origin.Region == c.localRegion {
		c.Ledger.tally(write.Origin, class).Add(crdt.Concurrent, 1)
		c.addDeletionConflict(class, m, write, by)
	}
}

// entryAndKey identifies the writes of one log entry to one record.
type entryAndKey struct {
	key string
	region.Position
}

// maxConflictBytes is the size at which a conflict stops collecting lost prefs fields. Further fields start a new
// conflict.
const maxConflictBytes = 64 << 10

// addDeletionConflict lists a write of this region that lost to the deletion by. All fields that one entry wrote to a
// prefs record are combined into one conflict.
func (c *Tx) addDeletionConflict(class region.Class, m Member, write crdt.Register, by crdt.Meta) {
	if c.Pins.IsPinned(class, m.Key) {
		return
	}
	if class == region.Prefs {
		entry, member := entryAndKey{m.Key, region.Position{Origin: write.Origin, Seq: write.Seq}}, jsonMember(m.Name, write)
		if at, listed := c.conflictIndex[entry]; listed && len(c.Ledger.Conflicts[at].Loser.Value) < maxConflictBytes {
			object := &c.Ledger.Conflicts[at].Loser.Value
			*object = (*object)[:len(*object)-1] + "," + member + "}"
			return
		}
		if c.conflictIndex == nil {
			c.conflictIndex = map[entryAndKey]int{}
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
