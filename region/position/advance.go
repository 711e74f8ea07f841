package position

import (
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// RecordCommit records the state of the local database after a commit of the writer.
func (t *Tracker) RecordCommit(l *LocalState) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	if t.local != nil && time.Since(t.derivedStateUpdatedAt) < readinessTTL && t.writerError == "" && onlyAppended(t.local, l) {
		t.recordLocalState(l)
		t.signalChange()
		return
	}
	if t.local != nil {
		t.handleDatabaseChange(t.local, l)
	}
	if w := l.World.Digest; w != "" && w != t.membership.world.Digest && (t.local == nil || t.local.Origin != l.Origin) {
		// topology.yaml has changed since this database was last used, so other regions may have granted handles
		// meanwhile. A database that has recorded no topology counts as unchanged.
		t.membership.mayLackClaimsOrReleases = true
	}
	t.reportNow = t.reportNow || !l.MayDelayReport && (t.local == nil || remoteLogsAdvanced(t.local, l))
	lacks := t.local != nil && databaseLostData(t.local, l)
	if lacks || t.local == nil || t.writerError != "" || t.local.Origin != l.Origin || t.local.OwnLogState != l.OwnLogState || t.local.DiskFull != l.DiskFull {
		defer t.broadcastStatusChange()
	}
	t.recordLocalState(l)
	t.updateDerivedState()
	if lacks {
		t.databaseRollbackCount++
	}
}

// RecordChecksums must precede RecordCommit if the commit has appended several entries. A peer may acknowledge any of them.
func (t *Tracker) RecordChecksums(appended []*region.Entry) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, e := range appended {
		t.recentChecksums.add(e.Origin, region.LogHead{Seq: e.Seq, Ordinal: e.LastOrdinal(), Checksum: e.Checksum})
	}
}

func (t *Tracker) recordLocalState(l *LocalState) {
	for _, p := range t.peers {
		p.lag.recordHead(l)
	}
	t.local, t.deliveries.commitInDoubt = l, false
	t.recentChecksums.add(l.Origin, l.Head)
	t.recordHeartbeat()
}

// onlyAppended reports whether a commit has added one entry to the region's own log, and changed no input of
// readiness or of the state that is derived from positions. Recent results of both then remain valid.
func onlyAppended(was, is *LocalState) bool {
	return was.Origin == is.Origin && was.Head.Seq+1 == is.Head.Seq && len(was.Stored) == len(is.Stored) && !remoteLogsAdvanced(was, is) &&
		was.OwnLogState == is.OwnLogState && was.RollbackSuspicion == is.RollbackSuspicion && was.DiskFull == is.DiskFull &&
		was.InitialSyncDone == is.InitialSyncDone && was.World.Digest == is.World.Digest
}

// databaseLostData reports whether the database has lost log entries or its election vote between two states. A newly
// detected rollback counts, because it deletes the vote.
func databaseLostData(was, is *LocalState) bool {
	older := is.RollbackSuspicion == region.SuspectRollback && (was.RollbackSuspicion != region.SuspectRollback || was.Origin != is.Origin)
	return older || !is.Applied.Covers(was.Applied) || !is.Stored.Covers(was.Stored)
}

// handleDatabaseChange reacts to a rollback or a new epoch. If the database may have lost entries, the region catches
// up again, and the peers discard the positions that it reported earlier.
func (t *Tracker) handleDatabaseChange(was, is *LocalState) {
	needsNewReports := was.OwnLogState == recovery.Verified || was.ReadOnly && !is.ReadOnly
	if !is.Stored.Covers(was.Stored) || needsNewReports && is.OwnLogState != recovery.Verified || was.OwnLogState.RollbackDetected() && was.Origin != is.Origin {
		t.markStale("the database has changed")
		t.initialSync = initialSync{}
		for _, p := range t.peers {
			p.stability = causalStability{} // The stable positions relied on entries that the database may have lost.
		}
	}
	if was.Origin == is.Origin {
		return
	}
	for _, p := range t.peers {
		p.acknowledgedSeq = 0
	}
	if t.dataRecovery.Replay.CurrentLog == was.Origin && is.Origin.Epoch > was.Origin.Epoch && !was.OwnLogState.RollbackDetected() {
		// The new epoch was not caused by a rollback, so the database has the whole previous log. The region's stream
		// need not be replayed again.
		t.stepRecovery(recovery.DataInput{Event: recovery.StreamReplayed, Replay: recovery.StreamReplayProgress{CurrentLog: is.Origin, Complete: t.dataRecovery.Replay.Complete}})
	}
}

// RecordWriterHeartbeat records that the writer and its database are alive.
func (t *Tracker) RecordWriterHeartbeat() {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.recordHeartbeat()
}

// SetWriterError records the error that keeps the writer from using its database.
func (t *Tracker) SetWriterError(err error) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.writerError = ": " + errorOnOneLine(err)
	t.broadcastStatusChange()
}

func errorOnOneLine(err error) string { return strings.Join(strings.Fields(err.Error()), " ") }

// SetFirstRetained sets the first entry of each log that this region can serve to peers.
func (t *Tracker) SetFirstRetained(firstRetained crdt.Vector) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.firstRetained = firstRetained
}

// MarkStreamReplayed records that the entries of earlier epochs were copied from the region's stream back into its
// database. If complete is false, some entries are unavailable for now, and the region may serve without them.
func (t *Tracker) MarkStreamReplayed(currentLog crdt.Origin, complete bool) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.stepRecovery(recovery.DataInput{Event: recovery.StreamReplayed, Replay: recovery.StreamReplayProgress{CurrentLog: currentLog, Complete: complete}})
	t.updateAllReadySince(t.lockedView())
	t.wakeWaiters()
}

// BeginDelivery records that entries of a peer were received, and may be stored at any time until done is called.
func (t *Tracker) BeginDelivery() (done func()) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.deliveries.numBegun++
	receipt := t.deliveries.numBegun
	t.deliveries.inProgressIDs = append(t.deliveries.inProgressIDs, receipt)
	return func() {
		t.lockForUpdate()
		defer t.mu.Unlock()
		t.deliveries.inProgressIDs = slices.DeleteFunc(t.deliveries.inProgressIDs, func(open uint64) bool { return open == receipt })
		if t.lockedView().owesAcknowledgement() {
			t.wakeWaiters()
		}
	}
}

// MarkCommitInDoubt records that a commit of peers' entries has an unknown outcome. The mark is cleared when the writer
// next passes the database's state to the tracker.
func (t *Tracker) MarkCommitInDoubt() {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.deliveries.commitInDoubt = true
}
