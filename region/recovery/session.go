package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"uuid"

	"github.com/pangea-db/pangea/region"
)

// maxOwnSessions limits the remembered sessions whose first commit has an unknown outcome.
const maxOwnSessions = 1024

// maxStreamRetries limits the repeated checks of an unreadable stream. Together they outlast an election in a NATS cluster.
const maxStreamRetries = 5

// openSession handles a new database connection. The state is kept only if the database is the same, has lost no
// commits, and was written by no other process. A moved database, such as a promoted standby, is verified again if it
// has all commits of this process, and counts as rolled back otherwise.
//
// Lost commits force a new epoch even if no peer or stream has them. The shipper may still publish the lost entries
// from memory, and the commits may have included votes or sales.
func (l *LogMachine) openSession(in LogInput) {
	regressed := in.Progress.CommitCount < l.progressAtLastSessionClose.CommitCount
	intact := slices.Contains(l.ownSessions, in.LastWriterSession) && in.Rollback.Reason == "" && !regressed
	if !intact {
		l.ownSessions, l.checkedFlags = nil, nil
	}
	l.ownSessions = append(slices.Clip(l.ownSessions[:min(len(l.ownSessions), maxOwnSessions)]), in.Session)
	if intact && l.keepsStateOnReconnect && in.MoveReason == "" {
		return
	}
	lossless := intact && !l.State.RollbackDetected()
	l.State, l.RollbackSuspicion, l.Rollback, l.keepsStateOnReconnect = StreamNotChecked, max(l.RollbackSuspicion, in.StoredFlags.Suspicion), in.Rollback, false
	if regressed {
		l.commitCountDropReason = fmt.Sprintf("the database has %d commits, and had %d", in.Progress.CommitCount, l.progressAtLastSessionClose.CommitCount)
	}
	if l.commitCountDropReason != "" {
		l.recordRollback(Rollback{l.progressAtLastSessionClose.Epoch, l.commitCountDropReason})
	}
	if !lossless {
		l.recordRollback(Rollback{Reason: in.MoveReason})
	}
	if l.Rollback.Reason != "" {
		l.State, l.RollbackSuspicion = Restored, region.SuspectRollback
	}
}

// closeSession records what the next session must find. It is called only for a session that has made a durable commit.
func (l *LogMachine) closeSession(in LogInput) {
	l.ownSessions = []uuid.UUID{in.Session}
	if l.State.RollbackDetected() {
		l.checkedFlags = nil
		return
	}
	l.progressAtLastSessionClose = in.Progress
	if !l.State.StreamUnchecked() {
		flags := in.StoredFlags
		l.checkedFlags = &flags
	}
}

// postponeStreamCheck reports whether the log stays unchecked for now, because an unreadable stream is the only sign of
// a rollback. The check cannot be skipped: another process may have published entries that no peer has received yet.
func (l *LogMachine) postponeStreamCheck(in LogInput) bool {
	if l.State == StreamNotChecked && l.checkedFlags != nil && in.Stream.Unreadable && in.Rollback.Reason == "" && l.streamRetries < maxStreamRetries {
		l.streamRetries++
		return true
	}
	l.streamRetries = 0
	return false
}

// trustedFlags returns the stored flags without those that a restore or a failover may have left outdated. A flag is
// trusted if this process remembers it, or else if the stream agrees with the database. The stream proves nothing if
// the database was last used with another one, because only that stream would show the lost entries (I18).
func (l *LogMachine) trustedFlags(in LogInput) PersistedFlags {
	var trusted PersistedFlags
	switch {
	case l.checkedFlags != nil:
		trusted = *l.checkedFlags
	case in.StoredStreamID == in.StreamID || in.StoredStreamID == "":
		trusted = PersistedFlags{EscrowVerified: in.Stream.MatchesDatabase, Synced: in.Stream.MatchesDatabase || in.Stream.HoldsEarlierEpoch}
	}
	flags := in.StoredFlags
	flags.EscrowVerified, flags.Synced = flags.EscrowVerified && trusted.EscrowVerified, flags.Synced && trusted.Synced
	return flags
}

// CheckReadOnly determines whether a read-only database may serve reads. It returns the reason if it must not, and
// confirmed is false while that depends on further reports of peers. in must have Stream and Peers.
//
// The machine does not change. A former primary is thus no rollback, and freezes no stock.
func (l LogMachine) CheckReadOnly(in LogInput) (confirmed bool, whyNot string) {
	switch why := cmp.Or(l.Rollback.Reason, in.Rollback.Reason, in.MoveReason, in.Stream.Reason); {
	case why != "":
		return false, why
	case in.StoredFlags.Suspicion == region.SuspectRollback:
		return false, "it has not recovered from a rollback"
	case l.ownSessions == nil:
		return in.Peers.AllPeersAccountedFor || in.Peers.DoneWaiting && in.Stream.MatchesDatabase && in.StoredStreamID == in.StreamID, ""
	case !slices.Contains(l.ownSessions, in.LastWriterSession) || in.Progress != l.progressAtLastSessionClose:
		return false, "it does not end with the last confirmed commit of this process"
	}
	return true, ""
}
