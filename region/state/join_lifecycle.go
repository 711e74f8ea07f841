package state

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// recordBeingMerged is the record that is currently being merged with a peer's snapshot. Its deletion and expiry metadata is
// read before its data rows.
type recordBeingMerged struct {
	region.Ref
	ours, theirs     Lifecycle
	joinedLifecycle  Lifecycle
	lifecyclesMerged bool
	expiredCopy      *recordCopy // set if the snapshot expires the record
	peerHasDataRows  bool        // true if the peer's snapshot has data for this record, and not only deletion or expiry metadata
}

// winningTombstones returns the record's latest deletion after the two replicas have been merged.
func (r *recordBeingMerged) winningTombstones() crdt.Lifecycle {
	return *r.joinedLifecycle.winningTombstones(r.Class)
}

// mergeLifecycles merges the current record's deletion and expiry metadata from both replicas. Repeated calls do
// nothing.
//
// The tombstone of the latest deletion is dropped if either replica has garbage-collected it; see tombstoneCollected.
// Other tombstones are kept, and collected again later. The EmptiedBy marker is dropped, because the peer may have
// added data to the record.
func (j *snapshotMerger) mergeLifecycles() {
	r := &j.currentRecord
	if r.lifecyclesMerged {
		return
	}
	r.lifecyclesMerged, r.joinedLifecycle = true, Lifecycle{LastDeletion: r.ours.LastDeletion.Join(r.theirs.LastDeletion), LastExpiryDeletion: r.ours.LastExpiryDeletion.Join(r.theirs.LastExpiryDeletion)}
	if tombstoneCollected(r.winningTombstones(), *r.ours.winningTombstones(r.Class), j.ourVersion) || tombstoneCollected(r.winningTombstones(), *r.theirs.winningTombstones(r.Class), j.theirVersion) {
		*r.joinedLifecycle.winningTombstones(r.Class) = nil
	}
	for _, side := range []struct {
		lifecycle *Lifecycle
		at        crdt.Vector
	}{{&r.ours, j.ourVersion}, {&r.theirs, j.theirVersion}} {
		for field, shadow := range side.lifecycle.RevivableWrites {
			if r.winningTombstones().CoveredBy(side.at) {
				r.joinedLifecycle.addRevivableWrite(field, shadow)
			}
		}
	}
	ours, theirs := j.survivingWrites(expiryPseudoField, r.ours.Expiry, r.theirs.Expiry)
	winner, loss, lost := crdt.JoinField(ours, theirs, j.ourVersion, j.theirVersion)
	r.joinedLifecycle.Expiry = winner
	if lost {
		r.joinedLifecycle.keepLoserIfRevivable(expiryPseudoField, loss)
	}
	r.expiredCopy = j.copyIfExpiredBySnapshot()
}

// tombstoneCollected reports whether a replica has applied latestDeletion and has since purged its tombstone.
//
// A merge must not restore that tombstone, because the replica may have purged newer ones too. The next expiry would be
// stamped just above the restored tombstone, and would lose to those newer deletions.
func tombstoneCollected(latestDeletion, stored crdt.Lifecycle, applied crdt.Vector) bool {
	return len(stored) == 0 && !slices.ContainsFunc(latestDeletion, func(d crdt.Deletion) bool { return applied[d.Origin] < d.Seq })
}

// replicasMissingDeletion reports which of the two replicas have not applied the current record's latest deletion.
func (j *snapshotMerger) replicasMissingDeletion() (ours, theirs bool) {
	return !j.currentRecord.winningTombstones().CoveredBy(j.ourVersion), !j.currentRecord.winningTombstones().CoveredBy(j.theirVersion)
}

// survivingWrites returns the local and the peer's register for a field, after applying the record's latest deletion to
// whichever replica had missed it.
func (j *snapshotMerger) survivingWrites(field string, ours, theirs crdt.Register) (crdt.Register, crdt.Register) {
	r := &j.currentRecord
	we, they := j.replicasMissingDeletion()
	if we {
		ours = r.ours.survivingWrite(field, ours, r.winningTombstones())
	}
	if they {
		theirs = r.theirs.survivingWrite(field, theirs, r.winningTombstones())
	}
	return ours, theirs
}

// finishRecord adds the current record's lifecycle to the output if it has changed, and lists the record if it is
// lost. It is called after the record's last row.
func (j *snapshotMerger) finishRecord() {
	r := &j.currentRecord
	j.mergeLifecycles()
	j.listIfLost(r.expiredCopy, j.ourVersion)
	for range ChangedLifecycleRows(&r.ours, &r.joinedLifecycle) {
		j.Rows.AddLifecycleRead(r.Ref)
		*j.Rows.Lifecycles[r.Class][r.Key] = RowChange[Lifecycle]{Old: r.ours, New: r.joinedLifecycle}
		break
	}
}

// joinRegister merges the two registers of a profile or of a prefs field, and records any loss. The result is empty if
// neither write survives.
func (j *snapshotMerger) joinRegister(ours, theirs *Row) crdt.Register {
	a, b := j.survivingWrites(ours.MemberName, ours.Register, theirs.Register)
	if was, by := ours.Register, j.currentRecord.joinedLifecycle.LastDeletion; a != was && !by.Saw(was.Meta) && (!was.Null || !by[0].Expired) {
		j.recordLossToDeletion(ours.Class, ours.member(), was, by[0].Meta)
	}
	merge := crdt.JoinField
	if ours.Class == region.Profile && !j.hasDeletions {
		merge = crdt.JoinRegister
	}
	now, loss, lost := merge(a, b, j.ourVersion, j.theirVersion)
	if lost {
		j.currentRecord.joinedLifecycle.keepLoserIfRevivable(ours.MemberName, loss)
		if loss.Loser != a || a == ours.Register { // do not count a local write as lost for a second time
			j.recordLostWrite(ours.Class, ours.member(), loss)
		}
	}
	return now
}
