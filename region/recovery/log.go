package recovery

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/pangea-db/pangea/region"
)

// Log is the recovery state machine that keeps a region from reusing sequence numbers of its own log (I14). Its first
// event must be SessionOpened.
//
// Peers deduplicate entries by origin and sequence number, so no two entries may ever share both. If the database is a
// restored or second copy, its next number may be in use already. The log is therefore continued only after every peer
// has confirmed that it stores nothing beyond the database.
//
// If a write cannot wait for that confirmation, the region begins a new epoch, whose numbers are unused. It also begins
// one when it detects a rollback, so that it can fetch the rest of the old log like any other region's log.
type Log struct {
	State State
	// Suspicion is the strongest reason to think that the database lacks some of this region's writes. The copy stored
	// in the database may be weaker until the next epoch begins.
	Suspicion region.RollbackSuspicion
	// Rollback describes a detected rollback of the database. It includes the highest epoch known outside the database,
	// which a new epoch must exceed.
	//
	// Invariant: Rollback.Reason is set exactly if State.RollbackDetected().
	Rollback Rollback

	// sessions lists the database sessions that are known to continue the verified log. A commit by any other session
	// means that another process has used the database, and the log must be verified again.
	sessions []uuid.UUID
	// durable holds the database's epoch and commit count when the previous session closed. A lower count after
	// reconnecting reveals a rollback.
	durable Progress
	// regression describes a drop in the database's commit count between two sessions, or is "". It is remembered until
	// a new epoch begins, because later commits raise the count again and would hide the rollback.
	regression string
}

// Step returns the next state of the machine for the given input, and the actions that the writer must perform.
func (l Log) Step(in LogInput) (Log, Actions) {
	a := Actions{Flags: in.Stored}
	switch in.Event {
	case SessionOpened:
		l.openSession(in)
		a.StoreSuspicion = l.State.RollbackDetected()
	case SessionClosed:
		if !l.State.RollbackDetected() {
			l.durable = in.Progress
		}
	case Tick, WriteWaiting:
		a = l.verify(in)
	case Appending:
		a = matchEpoch(in)
	case EpochBegun:
		l.becomeVerified(in.Session)
	case WriterPaused:
		if l.State == Verified {
			l.State, l.sessions = Verifying, nil
		}
	case RollbackHinted:
		if l.State == Verified {
			l.State = Verifying
		}
	case OwnWritesApplied:
		if l.State == Verified && l.Suspicion != region.NoSuspicion {
			l.Suspicion, a.StoreSuspicion = region.NoSuspicion, true
		}
	case Removed:
		a.Flags.EscrowVerified = false
	}
	a.Flags.Suspicion = l.Suspicion
	return l, a
}

// openSession handles a new database connection. The state is kept only if the database is the same, has lost no
// commits, and was written by no other process.
//
// Lost commits force a new epoch even if no peer or stream has them. The shipper may still publish the lost entries
// from memory, and the commits may have included votes or sales.
func (l *Log) openSession(in LogInput) {
	regressed := in.Progress.Commits < l.durable.Commits
	if slices.Contains(l.sessions, in.LastWriter) && in.Rollback.Reason == "" && !regressed {
		l.sessions = append(slices.Clip(l.sessions), in.Session)
		return
	}
	l.State, l.Suspicion, l.Rollback, l.sessions = Unchecked, max(l.Suspicion, in.Stored.Suspicion), in.Rollback, nil
	if regressed {
		l.regression = fmt.Sprintf("the database has %d commits, and had %d", in.Progress.Commits, l.durable.Commits)
	}
	if l.regression != "" {
		l.addRollback(Rollback{l.durable.Epoch, l.regression})
	}
	if l.Rollback.Reason != "" {
		l.State, l.Suspicion = Restored, region.SuspectRollback
	}
}

// verify checks for a database rollback by comparing the database with the region's stream and the peers' status
// reports. It runs even after the log was verified, because a sign of a rollback may arrive late.
func (l *Log) verify(in LogInput) Actions {
	alreadyDetected := l.State.RollbackDetected()
	if l.State.StreamUnchecked() {
		// Restoring a backup also restores outdated flags. So after a restart, trust the stored flags only if the
		// region's stream agrees with the database.
		in.Stored.EscrowVerified = in.Stored.EscrowVerified && in.Stream.Confirms
		in.Stored.Synced = in.Stored.Synced && (in.Stream.Confirms || in.Stream.EarlierEpoch)
		l.State = Verifying
		l.addRollback(in.Stream.Rollback)
	}
	l.addRollback(in.Rollback)
	if l.Rollback.Reason == "" {
		return l.verifyWithPeers(in)
	}
	l.State, l.Suspicion = RolledBack, region.SuspectRollback
	// Leaving a.Flags zero clears EscrowVerified and Synced, which no longer hold after a rollback. The rollback is
	// recorded in the database when it is first detected, and again if that write has failed.
	a := Actions{StoreSuspicion: !alreadyDetected || in.Stored.Suspicion != l.Suspicion}
	// Begin the new epoch only on a tick, never for a waiting write. That write was accepted before the rollback was
	// known, and must be refused.
	if in.Peers.Finished && in.Event == Tick {
		a.NewEpoch = l.Rollback.Reason
	}
	return a
}

// verifyWithPeers marks the region's log as verified once all peers confirm that they store no more of it than the
// database. If a write is waiting and some peer has not confirmed in time, it requests a new epoch instead.
func (l *Log) verifyWithPeers(in LogInput) (a Actions) {
	reused := slices.ContainsFunc(in.Peers.Records, func(r PeerRecord) bool { return r.EpochReused })
	confirmed := in.Peers.Complete && !reused && !in.Rejoined()
	a.Flags = Flags{EscrowVerified: !in.Leaving && (in.Stored.EscrowVerified || confirmed), Synced: synced(in)}
	a.Unsynced = !in.CaughtUp && !a.Flags.Synced
	switch {
	case l.State == Verified:
	case confirmed:
		l.becomeVerified(in.LastWriter, in.Session)
	case in.Peers.Finished && in.Rejoined():
		a.NewEpoch = "the region has left the world, and was added again"
	case in.Peers.Finished && in.Event == WriteWaiting:
		a.NewEpoch = "not every peer could confirm that the database is the newest copy"
		if !slices.ContainsFunc(in.Peers.Records, func(r PeerRecord) bool { return r.Acknowledged }) {
			l.Suspicion = max(l.Suspicion, region.SuspectUnconfirmedLogs)
		}
	}
	return a
}

// synced returns the next value of the stored flag that says that the database has missed no garbage-collected
// deletion. Peers do not keep tombstones for a removed region, so the flag is false for a region that is leaving or has
// just rejoined.
func synced(in LogInput) bool {
	return (in.CaughtUp || in.Stored.Synced) && !in.Leaving && !in.Rejoined()
}

// matchEpoch runs before a write. Epoch numbers encode whether the region had caught up with its peers (was synced), so
// it requests a new epoch if that status has changed. It also has the Synced flag stored before the write, so that a
// restart right after the write finds the flag.
func matchEpoch(in LogInput) Actions {
	a := Actions{Flags: in.Stored, Unsynced: !in.CaughtUp && !in.Stored.Synced}
	a.Flags.Synced = in.Stored.Synced || !in.DiskFull && synced(in)
	switch {
	case a.Unsynced && !in.UnsyncedEpoch:
		a.NewEpoch = "the database may have been restored, and has not caught up with another region"
	case !a.Unsynced && in.UnsyncedEpoch:
		a.NewEpoch = "the region has caught up with another one"
	}
	return a
}

func (l *Log) becomeVerified(sessions ...uuid.UUID) {
	l.State, l.Rollback.Reason, l.regression, l.sessions = Verified, "", "", sessions
}

// addRollback merges another sign of a rollback into the recorded one. It keeps the highest epoch and the first reason.
func (l *Log) addRollback(r Rollback) {
	l.Rollback = Rollback{max(l.Rollback.Epoch, r.Epoch), cmp.Or(l.Rollback.Reason, r.Reason)}
}

// CheckNewEpoch returns ErrInvariant if it is unsafe to begin a new epoch: the stream has not been checked for a
// rollback, or a rollback was found and the stored flags were not reset. The epoch would inherit the outdated flags,
// and the region could sell the same stock twice.
func (l Log) CheckNewEpoch(stored Flags) error {
	if l.State.StreamUnchecked() || l.State == RolledBack && stored != (Flags{Suspicion: region.SuspectRollback}) {
		return fmt.Errorf("invariant I18 is broken: an epoch would begin while the log is %s and the database has %+v: %w", l.State, stored, ErrInvariant)
	}
	return nil
}
