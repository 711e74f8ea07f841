package recovery

import (
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// DataEvent is the occasion of a call to [Data.Step].
type DataEvent uint8

// These are the events of [Data].
const (
	CheckReadiness   DataEvent = iota + 1 // A caller needs the current state.
	CheckSnapshot                         // A caller needs to know whether a snapshot is required.
	BecameStale                           // The region may have missed any number of entries, for the given Reason.
	PeerRemoved                           // A peer was removed from topology.yaml.
	InstallBegun                          // The installation of the snapshot of Donor has begun.
	InstallFailed                         // The installation has failed, or its outcome is unknown.
	Installed                             // The snapshot was committed.
	InstallPostponed                      // No donor could provide a snapshot.
	Replayed                              // The replay of the region's stream has reached Replay.
)

// DataInput is an event, and the facts that the tracker knows when it occurs.
type DataInput struct {
	Event DataEvent
	Now   time.Time

	Reason string // set with BecameStale
	Donor  string // set with InstallBegun
	Replay Replay // set with Replayed

	// CheckSnapshot and CheckReadiness read the following facts.
	Log            State
	Origin         crdt.Origin // the region's current log
	Suspicion      region.Suspicion
	Empty          bool     // The database has no entries, apart from those of a log that began in it.
	PeerMissing    bool     // A registered peer is unreachable, or has not reported yet.
	Unacknowledged []string // the peers that have yet to acknowledge the current round
	Gap            Gap

	// Only CheckReadiness reads the following facts. Each string describes the condition of the state of the same
	// name, and is empty if that condition does not hold.
	Closed, Blocked, Leaving, Outdated, Unlisted, Stalled string
	// Target returns the positions that reachable peers have applied. Backlog describes the entries up to target that
	// are available but not applied, or returns "". Both must be pure; they are functions because a ready region does
	// not need their results.
	Target  func() crdt.Vector
	Backlog func(target crdt.Vector) string
}

// Gap describes entries that the region lacks and cannot get from any log.
type Gap struct {
	Reason string          // "" if there is no gap
	First  region.Position // the first missing entry, or zero if the whole database was lost
}

// Replay records how far the earlier logs in the region's own stream have been stored in the database.
type Replay struct {
	Before   crdt.Origin // the log that was current during the replay
	Complete bool        // false if the stream has more entries that cannot be read or stored for now
}
