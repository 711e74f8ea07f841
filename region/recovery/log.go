package recovery

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/pangea-db/pangea/region"
)

// Log is the part of the machine that protects the region's own log (I14). Its first event must be SessionOpened.
//
// Peers deduplicate entries by origin and sequence number, so no two entries may ever share both. If the database is
// a restored or second copy, its next number may be in use already. The log is therefore continued only after every
// peer has confirmed that it stores nothing beyond the database. A write that cannot wait for that begins a new epoch,
// whose numbers are unused. A detected rollback begins one without a write, because only then can the region fetch
// the rest of the old log, as it fetches any other region's log.
type Log struct {
	State State
	// Suspicion is the current value of Flags.Suspicion. It may be higher than the stored one until an epoch begins.
	Suspicion region.Suspicion
	// Rollback has the highest epoch known outside the database, which a new epoch must exceed.
	//
	// Invariant: Rollback.Reason is set exactly if State.RollbackDetected().
	Rollback Rollback

	// sessions lists the database sessions whose commits the verification covers. If any other session has
	// committed, another process has used the database, and verification starts again.
	sessions []uuid.UUID
	// durable is the progress of the database when the previous session closed.
	durable Progress
	// regression describes how the database was found behind durable. It is kept until the log ends, because every
	// new session commits, and would eventually hide the difference.
	regression string
}

// Step returns the state that follows in, and the actions that the writer must perform for it.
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

// openSession keeps the state across a reconnection only if the database is the same one, has not gone back, and was
// written by no other process. A database that has gone back ends the log even if no peer or stream has more: the
// shipper may still publish the lost entries, and the region may have voted or sold since.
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

// verify compares the database with the stream and the peers. It runs in every state, because a sign of a rollback
// counts whenever it arrives.
func (l *Log) verify(in LogInput) Actions {
	alreadyDetected := l.State.RollbackDetected()
	if l.State.StreamUnchecked() {
		// A restore brings back old flags, so they survive a restart only if the stream agrees with the database.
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
	// The zero Flags clear EscrowVerified and Synced. The suspicion is stored again if an earlier attempt has failed.
	a := Actions{StoreSuspicion: !alreadyDetected || in.Stored.Suspicion != l.Suspicion}
	// A waiting write was accepted before the rollback was known. It is refused, and the next tick ends the log.
	if in.Peers.Finished && in.Event == Tick {
		a.NewEpoch = l.Rollback.Reason
	}
	return a
}

// verifyWithPeers continues the log if all peers confirm it, and ends the log if a write cannot wait for them.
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
			l.Suspicion = max(l.Suspicion, region.SuspectUnconfirmed)
		}
	}
	return a
}

// synced returns the next value of Flags.Synced. Peers do not keep tombstones for a removed region, so a region that
// is leaving or has just rejoined is not synced.
func synced(in LogInput) bool {
	return (in.CaughtUp || in.Stored.Synced) && !in.Leaving && !in.Rejoined()
}

// matchEpoch ensures that a write goes to an unsynced epoch exactly if the region is unsynced. It also stores Synced
// ahead of the write, so that a restart right after the write finds the flag.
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

// addRollback keeps the highest epoch and the first reason.
func (l *Log) addRollback(r Rollback) {
	l.Rollback = Rollback{max(l.Rollback.Epoch, r.Epoch), cmp.Or(l.Rollback.Reason, r.Reason)}
}

// CheckNewEpoch returns ErrInvariant if an epoch must not begin on a database with the stored flags. The new epoch
// inherits them, so after a rollback they would let the region sell the same units twice.
func (l Log) CheckNewEpoch(stored Flags) error {
	if l.State.StreamUnchecked() || l.State == RolledBack && stored != (Flags{Suspicion: region.SuspectRollback}) {
		return fmt.Errorf("invariant I18 is broken: an epoch would begin while the log is %s and the database has %+v: %w", l.State, stored, ErrInvariant)
	}
	return nil
}
