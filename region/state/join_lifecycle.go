package state

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// joinedRecord is the state of the record that is currently being joined. Lifecycle rows sort before a record's data
// rows, so both lifecycles are complete when the first data row is merged.
type joinedRecord struct {
	region.Ref
	ours, theirs  Lifecycle
	joined        Lifecycle
	merged        bool // true once joined has been computed
	theirsHasData bool // true if the other side has a data row of this record
}

// generation returns the deletions that begin the record's generation after the join.
func (r *joinedRecord) generation() crdt.Lifecycle { return *r.joined.generation(r.Class) }

// mergeLifecycles computes the record's joined lifecycle, once, after the lifecycle rows of both sides have been read.
// A tombstone that only one side has collected is kept and collected again later, except for the deletion that begins
// the generation; see tombstoneCollected. Lifecycle.Emptied is dropped, because the other side may have added data to
// the record.
func (j *joiner) mergeLifecycles() {
	r := &j.record
	if r.merged {
		return
	}
	r.merged, r.joined = true, Lifecycle{LastDeletion: r.ours.LastDeletion.Join(r.theirs.LastDeletion), LastExpiryDeletion: r.ours.LastExpiryDeletion.Join(r.theirs.LastExpiryDeletion)}
	if tombstoneCollected(r.generation(), *r.ours.generation(r.Class), j.ours) || tombstoneCollected(r.generation(), *r.theirs.generation(r.Class), j.theirs) {
		*r.joined.generation(r.Class) = nil
	}
	for _, side := range []struct {
		lifecycle *Lifecycle
		at        crdt.Vector
	}{{&r.ours, j.ours}, {&r.theirs, j.theirs}} {
		for field, shadow := range side.lifecycle.Shadows {
			if r.generation().CoveredBy(side.at) {
				r.joined.addShadow(field, shadow)
			}
		}
	}
	ours, theirs := j.survivors(expiryField, r.ours.Expiry, r.theirs.Expiry)
	winner, loss, lost := crdt.JoinField(ours, theirs, j.ours, j.theirs)
	r.joined.Expiry = winner
	if lost {
		r.joined.shadowLoser(expiryField, loss)
	}
}

// tombstoneCollected reports whether one side has collected the tombstone of generation: its vector applied covers the
// deletion, but stored is empty. The join must then drop the tombstone. That side may have collected a later deletion
// too, and a new deletion ranked on the basis of the old tombstone would rank below that later deletion.
func tombstoneCollected(generation, stored crdt.Lifecycle, applied crdt.Vector) bool {
	return len(stored) == 0 && !slices.ContainsFunc(generation, func(d crdt.Deletion) bool { return applied[d.Origin] < d.Seq })
}

// staleSides reports, for each side, whether it lacks the deletion that begins the record's current generation. The
// rows of such a side belong to an earlier generation.
func (j *joiner) staleSides() (ours, theirs bool) {
	return !j.record.generation().CoveredBy(j.ours), !j.record.generation().CoveredBy(j.theirs)
}

// survivors returns both sides' registers for field, after applying the record's latest deletion to any side that lacks
// it.
func (j *joiner) survivors(field string, ours, theirs crdt.Register) (crdt.Register, crdt.Register) {
	r := &j.record
	we, they := j.staleSides()
	if we {
		ours = r.ours.survivor(field, ours, r.generation())
	}
	if they {
		theirs = r.theirs.survivor(field, theirs, r.generation())
	}
	return ours, theirs
}

// finishRecord adds the current record's lifecycle to the output if it has changed. It is called after the record's
// last row.
func (j *joiner) finishRecord() {
	r := &j.record
	j.mergeLifecycles()
	for range ChangedParts(&r.ours, &r.joined) {
		j.Rows.AddLifecycleRead(r.Ref)
		*j.Rows.Lifecycles[r.Class][r.Key] = Cell[Lifecycle]{Old: r.ours, New: r.joined}
		break
	}
}

// joinRegister merges the two registers of a profile or of a prefs field, and records any loss. The result is empty if
// neither write survives.
func (j *joiner) joinRegister(ours, theirs *Row) crdt.Register {
	a, b := j.survivors(ours.Name, ours.Register, theirs.Register)
	if was := ours.Register; a != was && !j.record.joined.LastDeletion.Saw(was.Meta) {
		j.loseToDeletion(ours.Class, ours.member(), was, j.record.joined.LastDeletion[0].Meta)
	}
	merge := crdt.JoinField
	if ours.Class == region.Profile && !j.hasDeletions {
		merge = crdt.JoinRegister
	}
	now, loss, lost := merge(a, b, j.ours, j.theirs)
	if lost {
		j.record.joined.shadowLoser(ours.Name, loss)
		if loss.Loser != a || a == ours.Register { // a revived shadow was already counted as lost
			j.recordLoss(ours.Class, ours.member(), loss)
		}
	}
	return now
}
