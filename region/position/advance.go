package position

import (
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// Advance records the state of the local database after a commit of the writer.
func (t *Tracker) Advance(l *Local) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	if t.local != nil {
		t.handleDatabaseChange(t.local, l)
	}
	if w := l.World.Digest; w != "" && w != t.membership.world.Digest && (t.local == nil || t.local.Origin != l.Origin) {
		// topology.yaml has changed since this database was last used, so other regions may have granted handles
		// meanwhile. The first release stores no digest, and its databases are assumed to match.
		t.membership.mayLackDecisions = true
	}
	t.reportNow = t.reportNow || !l.Quiet && (t.local == nil || progressed(t.local, l))
	lacks := t.local != nil && hasLost(t.local, l)
	if lacks || t.local == nil || t.writerError != "" || t.local.Origin != l.Origin || t.local.Log != l.Log || t.local.DiskFull != l.DiskFull {
		defer t.broadcastStatus()
	}
	t.local, t.deliveries.commitInDoubt = l, false
	t.recent.add(l.Origin, l.Head)
	t.recordHeartbeat()
	t.updateDerived()
	if lacks {
		t.replacements++
	}
}

// hasLost reports whether the database has lost log entries or its election vote between the earlier state was and the
// current state is. A newly detected rollback counts as a loss, because it deletes the stored vote.
func hasLost(was, is *Local) bool {
	older := is.Suspicion == region.SuspectRollback && (was.Suspicion != region.SuspectRollback || was.Origin != is.Origin)
	return older || !is.Applied.Covers(was.Applied) || !is.Stored.Covers(was.Stored)
}

// handleDatabaseChange reacts to a rollback or a new epoch between the earlier database state was and the current state
// is. If the database may have lost entries, the region asks its peers for fresh status reports and catches up again.
// That request also makes the peers discard this region's earlier reports.
func (t *Tracker) handleDatabaseChange(was, is *Local) {
	if !is.Stored.Covers(was.Stored) || was.Log == recovery.Verified && is.Log != recovery.Verified || was.Log.RollbackDetected() && was.Origin != is.Origin {
		t.markStale("the database has changed")
		t.initialSync = initialSync{}
		for _, p := range t.peers {
			p.stable = stability{} // The stable positions relied on entries that the database may have lost.
		}
	}
	if was.Origin == is.Origin {
		return
	}
	for _, p := range t.peers {
		p.acknowledgedSeq = 0
	}
	if t.data.Replay.Before == was.Origin && is.Origin.Epoch > was.Origin.Epoch && !was.Log.RollbackDetected() {
		// The new epoch was not caused by a rollback, so the database has the whole previous log. The region's stream
		// need not be replayed again.
		t.stepRecovery(recovery.DataInput{Event: recovery.Replayed, Replay: recovery.Replay{Before: is.Origin, Complete: t.data.Replay.Complete}})
	}
}

// Heartbeat records that the writer and its database are alive.
func (t *Tracker) Heartbeat() {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.recordHeartbeat()
}

// SetFailure records the error that keeps the writer from using its database.
func (t *Tracker) SetFailure(err error) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.writerError = ": " + oneLine(err)
	t.broadcastStatus()
}

func oneLine(err error) string { return strings.Join(strings.Fields(err.Error()), " ") }

// SetFloors sets the first entry of each log that this region can serve to peers.
func (t *Tracker) SetFloors(floors crdt.Vector) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.floors = floors
}

// SetReplayed records that the entries of earlier epochs were copied back from the region's stream into its database.
// own is the region's current log. If complete is false, some entries are unavailable for now, and the region may serve
// without them.
func (t *Tracker) SetReplayed(own crdt.Origin, complete bool) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.stepRecovery(recovery.DataInput{Event: recovery.Replayed, Replay: recovery.Replay{Before: own, Complete: complete}})
	t.updateAllReady(t.lockedView())
	t.broadcast()
}

// BeginDelivery records that entries of a peer were received, and may be stored at any time until done is called.
func (t *Tracker) BeginDelivery() (done func()) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.deliveries.begun++
	receipt := t.deliveries.begun
	t.deliveries.open = append(t.deliveries.open, receipt)
	return func() {
		t.lockForUpdate()
		defer t.mu.Unlock()
		t.deliveries.open = slices.DeleteFunc(t.deliveries.open, func(open uint64) bool { return open == receipt })
		if t.lockedView().owesAcknowledgement() {
			t.broadcast()
		}
	}
}

// CommitInDoubt records that a commit of peers' entries has an unknown outcome. The mark is cleared when the writer
// next passes the database's state to the tracker.
func (t *Tracker) CommitInDoubt() {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.deliveries.commitInDoubt = true
}
