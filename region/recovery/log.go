package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"uuid"

	"github.com/pangea-db/pangea/region"
)

// LogMachine is the recovery state machine that keeps a region from reusing sequence numbers of its own log (I14). Its first
// event must be SessionOpened.
//
// Peers deduplicate entries by origin and sequence number, so no two entries may ever share both. If the database is a
// restored or second copy, its next number may be in use already. The log is therefore continued only after every peer
// has confirmed that it stores nothing beyond the database.
//
// If a write cannot wait for that confirmation, the region begins a new epoch, whose numbers are unused. It also begins
// one when it detects a rollback, so that it can fetch the rest of the old log like any other region's log.
type LogMachine struct {
	State State
	// RollbackSuspicion says how strongly the database is suspected of lacking this region's writes. It may be saved
	// only when the next epoch begins.
	RollbackSuspicion region.RollbackSuspicion
	// Rollback describes a detected rollback of the database. It includes the highest epoch known outside the database,
	// which a new epoch must exceed.
	//
	// Invariant: Rollback.Reason is set exactly if State.RollbackDetected().
	Rollback Rollback

	// ownSessions lists the last session that made a durable commit, and the later ones that found all its commits. If
	// the database names any other as its last writer, it is an older copy, or another process has used it.
	ownSessions []uuid.UUID
	// keepsStateOnReconnect is true from the verification of the log until another process may have taken over.
	keepsStateOnReconnect bool
	// checkedFlags holds the flags of the previous session, if this process has checked them and has made every commit
	// since. Otherwise it is nil, and the stream must confirm the stored flags.
	checkedFlags *PersistedFlags
	// streamRetries counts the consecutive checks that were postponed because the stream was unreadable.
	streamRetries int
	// progressAtLastSessionClose holds the database's epoch and commit count when the previous session closed. A lower count after
	// reconnecting reveals a rollback.
	progressAtLastSessionClose CommitPosition
	// commitCountDropReason describes a drop in the database's commit count between two sessions, or is "". It is remembered until
	// a new epoch begins, because later commits raise the count again and would hide the rollback.
	commitCountDropReason string
}

// Step returns the next state of the machine for the given input, and the actions that the writer must perform.
func (l LogMachine) Step(in LogInput) (LogMachine, WriterActions) {
	a := WriterActions{Flags: in.StoredFlags}
	switch in.Event {
	case SessionOpened:
		l.openSession(in)
		a.StoreRollbackSuspicion = l.State.RollbackDetected()
	case SessionClosed:
		l.closeSession(in)
	case Tick, WriteWaiting:
		if l.postponeStreamCheck(in) {
			break
		}
		a = l.checkForRollback(in)
		a.StoreStreamID = in.StoredStreamID != in.StreamID
	case Appending:
		a = newEpochIfSyncStateChanged(in)
	case EpochBegun:
		l.becomeVerified()
	case WriterPaused:
		if l.State == Verified {
			l.State, l.keepsStateOnReconnect = Verifying, false
		}
	case RollbackHinted:
		if l.State == Verified {
			l.State = Verifying
		}
	case OwnWritesApplied:
		if l.State == Verified && l.RollbackSuspicion != region.NoSuspicion {
			l.RollbackSuspicion, a.StoreRollbackSuspicion = region.NoSuspicion, true
		}
	case RegionRemoved:
		a.Flags.EscrowVerified = false
	}
	a.Flags.Suspicion = l.RollbackSuspicion
	return l, a
}

// checkForRollback checks for a database rollback by comparing the database with the region's stream and the peers' status
// reports. It runs even after the log was verified, because a sign of a rollback may arrive late.
func (l *LogMachine) checkForRollback(in LogInput) WriterActions {
	alreadyDetected := l.State.RollbackDetected()
	if l.State.StreamUnchecked() {
		in.StoredFlags = l.trustedFlags(in)
		l.State = Verifying
		l.recordRollback(in.Stream.Rollback)
	}
	l.recordRollback(in.Rollback)
	if l.Rollback.Reason == "" {
		return l.verifyWithPeers(in)
	}
	l.State, l.RollbackSuspicion = RolledBack, region.SuspectRollback
	// A rollback invalidates all stored recovery flags, so the actions leave them false. Save the rollback when it is
	// first detected, and again if that save has failed.
	a := WriterActions{StoreRollbackSuspicion: !alreadyDetected || in.StoredFlags.Suspicion != l.RollbackSuspicion}
	// Begin the new epoch only on a tick, never for a waiting write. That write was accepted before the rollback was
	// known, and must be refused.
	if in.Peers.DoneWaiting && in.Event == Tick {
		a.NewEpochReason = l.Rollback.Reason
	}
	return a
}

// verifyWithPeers marks the region's log as verified once all peers confirm that they store no more of it than the
// database. If a write is waiting and some peer has not confirmed in time, it requests a new epoch instead.
//
// A moved database needs the report of one peer, because another process may have sold stock on the previous server.
func (l *LogMachine) verifyWithPeers(in LogInput) (a WriterActions) {
	reused := slices.ContainsFunc(in.Peers.Records, func(r PeerRecord) bool { return r.EpochReused })
	acknowledged := slices.ContainsFunc(in.Peers.Records, func(r PeerRecord) bool { return r.AcknowledgesThisProcess })
	confirmed := in.Peers.AllPeersAccountedFor && !reused && !in.Rejoined()
	a.Flags = PersistedFlags{EscrowVerified: !in.RegionLeaving && (in.StoredFlags.EscrowVerified || confirmed), Synced: nextSyncedFlag(in)}
	a.MarkEpochUnsynced = !in.CaughtUp && !a.Flags.Synced
	a.AdoptDatabase = in.MoveReason != "" && (acknowledged || confirmed)
	switch {
	case l.State == Verified:
	case confirmed:
		l.becomeVerified()
	case in.Peers.DoneWaiting && in.Rejoined():
		a.NewEpochReason = "the region has left the world, and was added again"
	case in.Peers.DoneWaiting && in.Event == WriteWaiting:
		a.NewEpochReason = "not every peer could confirm that the database is the newest copy"
		if !acknowledged {
			a.Flags.EscrowVerified = a.Flags.EscrowVerified && in.MoveReason == ""
			l.RollbackSuspicion = max(l.RollbackSuspicion, region.SuspectUnconfirmedLogs)
		}
	}
	return a
}

// nextSyncedFlag reports whether the database can be marked as having seen every purged deletion. A leaving or rejoined
// region cannot be, because peers purge tombstones without waiting for a removed region.
func nextSyncedFlag(in LogInput) bool {
	return (in.CaughtUp || in.StoredFlags.Synced) && !in.RegionLeaving && !in.Rejoined()
}

// newEpochIfSyncStateChanged runs before each append. The epoch number of a log encodes whether the region had caught
// up with its peers, so a change of that state needs a new log. Flags.Synced is stored before the append, for a
// restart.
func newEpochIfSyncStateChanged(in LogInput) WriterActions {
	a := WriterActions{Flags: in.StoredFlags, MarkEpochUnsynced: !in.CaughtUp && !in.StoredFlags.Synced}
	a.Flags.Synced = in.StoredFlags.Synced || !in.DiskFull && nextSyncedFlag(in)
	switch {
	case a.MarkEpochUnsynced && !in.UnsyncedEpoch:
		a.NewEpochReason = "the database may have been restored, and has not caught up with another region"
	case !a.MarkEpochUnsynced && in.UnsyncedEpoch:
		a.NewEpochReason = "the region has caught up with another one"
	}
	return a
}

func (l *LogMachine) becomeVerified() {
	l.State, l.Rollback.Reason, l.commitCountDropReason, l.keepsStateOnReconnect = Verified, "", "", true
}

// recordRollback merges another sign of a rollback into the recorded one. It keeps the highest epoch and the first reason.
func (l *LogMachine) recordRollback(r Rollback) {
	l.Rollback = Rollback{max(l.Rollback.HighestKnownEpoch, r.HighestKnownEpoch), cmp.Or(l.Rollback.Reason, r.Reason)}
}

// CheckNewEpoch returns ErrInvariant if a rollback may have left the stored recovery flags outdated. A new epoch would
// inherit those flags, and the region could sell the same stock twice.
func (l LogMachine) CheckNewEpoch(stored PersistedFlags) error {
	if l.State.StreamUnchecked() || l.State == RolledBack && stored != (PersistedFlags{Suspicion: region.SuspectRollback}) {
		return fmt.Errorf("invariant I18 is broken: an epoch would begin while the log is %s and the database has %+v: %w", l.State, stored, ErrInvariant)
	}
	return nil
}
