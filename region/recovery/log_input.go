package recovery

import (
	"fmt"
	"uuid"

	"github.com/pangea-db/pangea/region"
)

// LogEvent is the kind of event that is passed to [LogMachine.Step].
type LogEvent uint8

// These are the events of [LogMachine], which determines whether the region may append to its log.
const (
	SessionOpened    LogEvent = iota + 1 // The writer has locked the database.
	SessionClosed                        // The writer has lost or closed its connection.
	Tick                                 // The periodic check for a database rollback is due.
	WriteWaiting                         // A transaction is waiting for the log to pass the rollback check.
	Appending                            // The writer is about to append to a verified log.
	EpochBegun                           // The writer has committed the start of the new epoch that an earlier step requested.
	WriterPaused                         // The writer was paused so long that another process may have taken over.
	RollbackHinted                       // Merged data refers to writes of this region that the database lacks.
	OwnWritesApplied                     // The region has applied all surviving entries that it wrote in earlier epochs.
	RegionRemoved                        // The writer is about to record a membership that lacks this region.
)

// LogInput is an event, and the facts that the writer knows when it occurs.
type LogInput struct {
	Event       LogEvent
	StoredFlags PersistedFlags // the recovery flags that are currently stored in the database

	Session, LastWriterSession uuid.UUID // the current database session, and the session that last committed before it
	Progress                   CommitPosition
	UnsyncedEpoch              bool // whether the current epoch began before the region had caught up with its peers

	RegionLeaving bool // whether topology.yaml no longer lists the region
	WasRemoved    bool // whether the membership recorded in the database lacks the region
	CaughtUp      bool // whether the region has caught up with its peers since the database was opened
	DiskFull      bool

	// StreamID identifies this process's stream, and StoredStreamID the one with which the database was last used.
	// Releases before 0.5 stored none.
	StreamID, StoredStreamID string
	// MoveReason says how the database's identity differs from the stored one, as after a failover, or is "".
	MoveReason string
	// Rollback is a newly found sign of a database rollback, if any.
	Rollback Rollback
	// Stream is the result of comparing the region's stream with the database. It must be set for the events Tick and
	// WriteWaiting while State.StreamUnchecked is true.
	Stream StreamCheck
	// Peers is what the peers have reported about this region's logs. It must be set for the events Tick and
	// WriteWaiting.
	Peers PeerSurvey
}

// Rejoined reports whether the region was removed from topology.yaml and added again, and still has its old escrow
// account. It must not sell from that account, because an operator may have redistributed the account's stock
// meanwhile.
func (in LogInput) Rejoined() bool {
	return in.WasRemoved && !in.RegionLeaving && !in.StoredFlags.EscrowVerified
}

// PersistedFlags is the part of the recovery state that is stored in the database, so that it survives a restart.
type PersistedFlags struct {
	// Suspicion says how strongly the database is suspected of lacking entries that this region wrote earlier.
	Suspicion region.RollbackSuspicion
	// EscrowVerified is true if the database contains every sale from the current escrow account (I18). If it is
	// false, the next epoch opens a new account, which freezes the units of the old one.
	EscrowVerified bool
	// Synced is true if the database contains every deletion whose tombstone peers may have garbage-collected. Peers
	// collect only what this region has applied, so a database that has caught up once stays synced until a restore.
	Synced bool
}

// CommitPosition identifies how far a database has advanced. Both numbers only grow, unless the database is rolled back.
type CommitPosition struct {
	Epoch       uint32
	CommitCount int64
}

// Rollback is the result of checking for a database rollback against an outside copy of the region's log, such as its
// stream or a peer.
type Rollback struct {
	HighestKnownEpoch uint32 // the region's highest epoch known outside the database, or 0 if none is known
	Reason            string // what shows that the database was rolled back, or "" if nothing does
}

// StreamCheck is the result of comparing the database with the stream that the previous process left.
type StreamCheck struct {
	Rollback
	Unreadable        bool // whether the rollback is only assumed, because the stream has not responded
	MatchesDatabase   bool // whether the stream is intact, holds the current log, and is not ahead of the database
	HoldsEarlierEpoch bool // whether the stream still holds an earlier epoch, as after a crash right after an epoch change
}

// PeerSurvey summarizes what the peers have reported about the region's own logs.
type PeerSurvey struct {
	Records []PeerRecord
	// AllPeersAccountedFor is true if Records accounts for every entry of this region that any peer stores. Every peer must have
	// sent a fresh status report, list no region that this one lacks, and not be recovering entries from its stream.
	AllPeersAccountedFor bool
	// DoneWaiting is true once every registered peer has sent a fresh status report, or the wait for them has timed out.
	DoneWaiting bool
}

// PeerRecord is what one peer knows about this region's logs.
type PeerRecord struct {
	Peer                    string
	HighestKnownEpoch       uint32          // the highest epoch of this region that the peer knows
	LastStoredSeq           uint64          // how many entries of the current log the peer stores
	LastReferencedSeq       uint64          // the last entry of this region's log on which the peer's blocked entries depend
	Checksum                region.Checksum // the peer's running checksum of this region's current log, at the last entry that it stores
	HasChecksum             bool
	AcknowledgesThisProcess bool // whether the peer's report responds to this process's latest request, and so is fresh
	EpochReused             bool // The database is new, and the peer knew of the current epoch before this process started.
}

// WhyAheadOf describes how the peer knows more of this region's log than the local database, whose log ends at head. That
// indicates a rollback. It returns "" if the peer is not ahead.
func (r PeerRecord) WhyAheadOf(head region.Position) string {
	switch {
	case r.HighestKnownEpoch > head.Origin.Epoch:
		return fmt.Sprintf("%s knows epoch %d of this region, the database has %d", r.Peer, r.HighestKnownEpoch, head.Origin.Epoch)
	case r.LastStoredSeq > head.Seq:
		return fmt.Sprintf("%s stores the log up to %d, the database ends at %d", r.Peer, r.LastStoredSeq, head.Seq)
	case r.LastReferencedSeq > head.Seq:
		return fmt.Sprintf("%s stores an entry that depends on entry %d of the log, the database ends at %d", r.Peer, r.LastReferencedSeq, head.Seq)
	}
	return ""
}

// WriterActions lists what the writer must do after a step of the recovery state machine. The writer performs the actions in
// the order of the fields.
type WriterActions struct {
	// StoreRollbackSuspicion makes the writer save the suspicion now, even if it is unchanged. Saving it also deletes
	// the election vote, which a rollback has made outdated.
	StoreRollbackSuspicion bool
	// Flags holds the recovery flags to store in the database before any other goroutine learns of the new state.
	Flags PersistedFlags
	// StoreStreamID makes the writer record in the database that it is now used with this process's stream.
	StoreStreamID bool
	// AdoptDatabase makes the writer store the identity of a moved database, so that later sessions accept it.
	AdoptDatabase bool
	// NewEpochReason is the reason to end the log and begin a new epoch, or "" if the log continues.
	NewEpochReason string
	// MarkEpochUnsynced marks the new epoch as begun before the region had caught up with its peers. Writes in such an epoch
	// survive deletions that the region had not seen.
	MarkEpochUnsynced bool
}
