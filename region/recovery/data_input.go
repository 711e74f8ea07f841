package recovery

import (
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// DataEvent is the kind of event that is passed to [DataMachine.Step].
type DataEvent uint8

// These are the events of [DataMachine], which determines whether the region may serve clients.
const (
	CheckReadiness    DataEvent = iota + 1 // A caller asks whether the region may serve clients now.
	CheckSnapshot                          // A caller needs to know whether a snapshot is required.
	BecameStale                            // The region may have missed any number of log entries, and must catch up again.
	PeerRemoved                            // A peer was removed from topology.yaml.
	InstallBegun                           // The installation of a peer's snapshot has begun.
	InstallFailed                          // The installation of a snapshot has failed, or its outcome is unknown.
	SnapshotInstalled                      // The snapshot was committed.
	InstallPostponed                       // No donor could provide a snapshot.
	StreamReplayed                         // The recovery of lost entries from the region's stream has finished, or is blocked.
)

// DataInput is an event, and the facts that the tracker knows when it occurs.
type DataInput struct {
	Event DataEvent
	Now   time.Time

	StaleReason   string               // why the region may have missed entries; set only for the event BecameStale
	SnapshotDonor string               // the peer that sends the snapshot; set only for the event InstallBegun
	Replay        StreamReplayProgress // the result of recovering entries from the region's stream; set only for the event StreamReplayed

	// The following fields are used by the events CheckSnapshot and CheckReadiness.
	OwnLogState           State
	Origin                crdt.Origin // the region's current log
	RollbackSuspicion     region.RollbackSuspicion
	DatabaseEmpty         bool     // whether the database is new: it has no entries from peers or from earlier epochs
	PeerMissing           bool     // A registered peer is unreachable, or has not reported yet.
	Alone                 bool     // The region has peers, and its database has yet to catch up with any of them.
	AnyPeerResponds       bool     // A reachable peer has responded to the latest request for status reports.
	PeersYetToAcknowledge []string // the peers that have not responded to the latest request for status reports
	Gap                   LogGap
	// AwaitsStockConfirmation is true while the wait for those peers is extended, because a write would freeze stock.
	AwaitsStockConfirmation bool

	// Each of these strings explains one condition that keeps the region from serving, and is empty if the condition
	// does not hold. Only the event CheckReadiness uses them and the functions below.
	WhyDatabaseClosed, WhyWriterBlocked, WhyLeaving, WhyDatabaseOutdated, WhyUnlistedByPeers, WhyMergeStalled string
	// CatchUpTarget returns the log positions that reachable peers have applied. DescribeBacklog describes what remains
	// to apply up to target, or returns "". Both must be pure, and are called only while the region is not ready.
	CatchUpTarget   func() crdt.Vector
	DescribeBacklog func(target crdt.Vector) string
}

// LogGap describes entries that the region lacks and cannot get from any log.
type LogGap struct {
	Reason       string          // a description of the missing entries, or "" if none are missing
	FirstMissing region.Position // the first missing entry, or zero if the whole database was lost
}

// StreamReplayProgress records the progress of copying entries that were lost in a rollback from the region's stream back into its
// database.
type StreamReplayProgress struct {
	CurrentLog crdt.Origin // the log to which the region was appending while its earlier logs were replayed
	Complete   bool        // false if the stream has more entries that cannot be read or stored for now
}
