package position

import (
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// Advance records what the writer has committed.
func (t *Tracker) Advance(l *Local) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	if t.local != nil {
		t.handleDatabaseChange(t.local, l)
	}
	if w := l.World.Digest; w != "" && w != t.membership.world.Digest && (t.local == nil || t.local.Origin != l.Origin) {
		t.membership.mayLackDecisions = true // A database of the first release records no membership, and is assumed to match.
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

// hasLost reports whether the database has lost entries or its vote between two commits. The vote is deleted when a
// rollback is detected.
func hasLost(was, is *Local) bool {
	older := is.Suspicion == region.SuspectRollback && (was.Suspicion != region.SuspectRollback || was.Origin != is.Origin)
	return older || !is.Applied.Covers(was.Applied) || !is.Stored.Covers(was.Stored)
}

// handleDatabaseChange updates the tracker when the writer's state changes from was to is. If the database has lost
// entries, or may have, the region begins a new round, which also makes its peers discard its earlier reports.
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
		// The log ended without a rollback, so the stream has none of its entries that the database lacks.
		t.stepRecovery(recovery.DataInput{Event: recovery.Replayed, Replay: recovery.Replay{Before: is.Origin, Complete: t.data.Replay.Complete}})
	}
}

// Heartbeat records that the writer and its database are alive.
func (t *Tracker) Heartbeat() {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.recordHeartbeat()
}

// SetFailure records why the writer has no database.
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

// SetReplayed records that the entries of logs before own were replayed from the region's stream. If complete is false,
// the remaining entries are unavailable for now, and the region may serve without them.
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

// CommitInDoubt records that a commit of peers' entries has an unknown outcome. The next Advance resolves it.
func (t *Tracker) CommitInDoubt() {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.deliveries.commitInDoubt = true
}
