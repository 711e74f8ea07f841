package state

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// joinedRecord is the working state for the record that is currently being merged with a snapshot. A record's deletion
// and expiry metadata sorts before its data rows, so the metadata of both replicas is complete when the first data row
// is merged.
type joinedRecord struct {
	region.Ref
	ours, theirs  Lifecycle
	joined        Lifecycle
	merged        bool // true once joinedLifecycle has been computed from the two replicas
	theirsHasData bool // true if the peer's snapshot has data for this record, and not only deletion or expiry metadata
}

// generationTombstones returns the record's latest deletion after the two replicas have been merged.
func (r *joinedRecord) generation() crdt.Lifecycle { return *r.joined.generation(r.Class) }

// mergeLifecycles merges the current record's deletion and expiry metadata from both replicas. Repeated calls do
// nothing.
//
// The tombstone of the latest deletion is dropped if either replica has garbage-collected it; see tombstoneCollected.
// Other tombstones are kept, and collected again later. The EmptiedBy marker is dropped, because the peer may have
// added data to the record.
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

// tombstoneCollected reports whether a replica has garbage-collected the tombstone of a deletion: the replica has
// applied the deletion, but stores no tombstone for the record.
//
// A merge must not bring that tombstone back. The replica may have collected a later deletion too, and a new deletion
// that is ordered directly after the old tombstone would lose to that later one.
func tombstoneCollected(generation, stored crdt.Lifecycle, applied crdt.Vector) bool {
	return len(stored) == 0 && !slices.ContainsFunc(generation, func(d crdt.Deletion) bool { return applied[d.Origin] < d.Seq })
}

// sidesMissingDeletion reports, for the local state and for the peer's snapshot, whether it has not yet applied the
// current record's latest deletion. The rows of such a side predate the deletion.
func (j *joiner) staleSides() (ours, theirs bool) {
	return !j.record.generation().CoveredBy(j.ours), !j.record.generation().CoveredBy(j.theirs)
}

// survivingWrites returns the local and the peer's register for a field, after applying the record's latest deletion to
// whichever replica had missed it.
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
		if loss.Loser != a || a == ours.Register { // skip a write that a deletion has just revived, because the ledger has already counted it as lost
			j.recordLoss(ours.Class, ours.member(), loss)
		}
	}
	return now
}
