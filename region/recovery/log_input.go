package recovery

import (
	"fmt"

	"github.com/google/uuid"

	"github.com/pangea-db/pangea/region"
)

// LogEvent is the occasion of a call to [Log.Step].
type LogEvent uint8

// These are the events of [Log].
const (
	SessionOpened    LogEvent = iota + 1 // The writer has locked the database.
	SessionClosed                        // The writer has lost or closed its connection.
	Tick                                 // The periodic check is due.
	WriteWaiting                         // A write or a conflict needs a number in a log that is not verified.
	Appending                            // The writer is about to append to a verified log.
	EpochBegun                           // The writer has committed the epoch that Actions asked for.
	WriterPaused                         // The writer was paused so long that another process may have taken over.
	RollbackHinted                       // Merged data refers to writes of this region that the database lacks.
	OwnWritesApplied                     // All that peers and the stream store of the region's earlier logs is applied.
	Removed                              // The writer is about to record a membership that lacks this region.
)

// LogInput is an event, and the facts that the writer knows when it occurs.
type LogInput struct {
	Event  LogEvent
	Stored Flags // the flags as the database has them

	Session, LastWriter uuid.UUID // the current database session, and the session that last committed before it
	Progress            Progress
	UnsyncedEpoch       bool // whether the current epoch is marked as unsynced

	Leaving    bool // whether topology.yaml no longer lists the region
	WasRemoved bool // whether the membership recorded in the database lacks the region
	CaughtUp   bool // whether the region has caught up with a synced peer, or with all peers, since the database was opened
	DiskFull   bool

	// Rollback is a sign that the database is not the newest copy. With SessionOpened it comes from the database's
	// identity, and with Tick and WriteWaiting from any other source.
	Rollback Rollback
	// Stream is required with Tick and WriteWaiting while the stream is unchecked.
	Stream StreamCheck
	// Peers is required with Tick and WriteWaiting.
	Peers Survey
}

// Rejoined reports whether the region was removed and added again, and has not opened a new escrow account since. An
// operator may have released the units of the old account in the meantime.
func (in LogInput) Rejoined() bool { return in.WasRemoved && !in.Leaving && !in.Stored.EscrowVerified }

// Flags is the part of the recovery state that is stored in the database, so that it survives a restart.
type Flags struct {
	// Suspicion is the strongest reason to think that the database lacks entries of the region's earlier logs.
	Suspicion region.Suspicion
	// EscrowVerified is true if the database contains every sale from the current escrow account (I18). If it is
	// false, the next epoch opens a new account, which freezes the units of the old one.
	EscrowVerified bool
	// Synced is true if the database contains every deletion whose tombstone peers may have garbage-collected. Peers
	// collect only what this region has applied, so a database that has caught up once stays synced until a restore.
	Synced bool
}

// Progress identifies how far a database has advanced. Both numbers only grow, unless the database is rolled back.
type Progress struct {
	Epoch   uint32
	Commits int64
}

// Rollback is the result of comparing the database with another record of the region's log.
type Rollback struct {
	Epoch  uint32 // the region's highest epoch in that record, or 0 if it has none
	Reason string // why the database cannot be the newest copy, or "" if it can be
}

// StreamCheck is the result of comparing the database with the stream that the previous process left.
type StreamCheck struct {
	Rollback
	Confirms     bool // The stream is intact, has the current log, and has no more of it than the database.
	EarlierEpoch bool // The stream has an earlier log, because the previous process ended right after it began an epoch.
}

// Survey summarizes what the peers have reported about the region's own logs.
type Survey struct {
	Records []PeerRecord
	// Complete is true if no region can store more than Records show: every peer has acknowledged this process, has
	// the same topology.yaml, and is not replaying its stream.
	Complete bool
	// Finished is true once every registered peer has acknowledged this process, or Timeout has passed.
	Finished bool
}

// PeerRecord is what one peer knows about this region's logs.
type PeerRecord struct {
	Peer         string
	Epoch        uint32          // the highest epoch of this region that the peer knows
	Stored       uint64          // how many entries of the current log the peer stores
	Referenced   uint64          // the last entry of the current log on which an entry stored at the peer depends
	Checksum     region.Checksum // the checksum of the current log up to Stored
	HasChecksum  bool
	Acknowledged bool // The peer's report acknowledges this process.
	EpochReused  bool // The database is new, and the peer knew of the current epoch before this process started.
}

// Exceeds describes how r goes beyond a database whose log ends at head. It returns "" if r does not.
func (r PeerRecord) Exceeds(head region.Position) string {
	switch {
	case r.Epoch > head.Origin.Epoch:
		return fmt.Sprintf("%s knows epoch %d of this region, the database has %d", r.Peer, r.Epoch, head.Origin.Epoch)
	case r.Stored > head.Seq:
		return fmt.Sprintf("%s stores the log up to %d, the database ends at %d", r.Peer, r.Stored, head.Seq)
	case r.Referenced > head.Seq:
		return fmt.Sprintf("%s stores an entry that depends on entry %d of the log, the database ends at %d", r.Peer, r.Referenced, head.Seq)
	}
	return ""
}

// Actions is the work that a step leaves to the writer, in the order of the fields.
type Actions struct {
	// StoreSuspicion asks for Flags.Suspicion to be stored even if it is unchanged, because storing a rollback also
	// deletes the region's vote. Otherwise the suspicion is stored with the next epoch.
	StoreSuspicion bool
	// Flags has the values that the database must have before any other goroutine learns of the new state.
	Flags Flags
	// NewEpoch is the reason to end the log and begin a new epoch, or "" if the log continues.
	NewEpoch string
	// Unsynced marks the new epoch as unsynced, so that deletions which the region has not seen spare its writes.
	Unsynced bool
}
