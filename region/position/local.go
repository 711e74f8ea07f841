package position

import (
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// LocalState is the state of this region's database after the writer's last commit. It is immutable.
//
// Invariant: every applied entry is stored, and the region's current log is both stored and applied up to Head.Seq.
type LocalState struct {
	Origin             crdt.Origin // the log to which the region appends
	EscrowAccount      crdt.Origin // the escrow account from which the region sells stock (I18)
	Head               region.LogHead
	Stored             crdt.Vector // the last entry of each log that is in the database
	Applied            crdt.Vector
	AppliedEventCounts crdt.Vector                     // the number of events applied from each log; an entry may contain many events
	Checksums          map[crdt.Origin]region.Checksum // for each log but the region's current one, the running checksum at its last stored entry
	BlockedLogs        map[crdt.Origin]BlockedEntry
	MissingDeps        crdt.Vector          // the dependencies of unapplied entries that this region has not received yet
	LogsAwaitingDeps   []crdt.Origin        // the logs that have spent most of the last second waiting for such dependencies
	EntryDepsByRegion  map[string]EntryDeps // for each region, one applied entry and its dependencies; used to shorten version vectors

	MayDelayReport         bool                     // whether peers may be notified of this commit later, because none waits for an acknowledgement
	LastEntryNeedingAck    region.Position          // the latest local entry whose client waits for replication to a peer
	World                  region.World             // the membership last stored in the database, used to detect a change of topology.yaml
	NewestAppliedFormat    format.Version           // the newest encoding version among the applied events; 0 for versions that predate deletions
	DiskFull               bool                     // whether the database refuses writes because its disk is full
	ReadOnly               bool                     // whether the database was read-only when it was opened
	AwaitsReadConfirmation bool                     // whether that database may be a former primary that another has replaced
	OwnLogState            recovery.State           // how far this region's own log has been checked for a rollback (I14)
	InitialSyncDone        bool                     // whether the database has caught up once, and has shown no sign of a restore since
	RollbackSuspicion      region.RollbackSuspicion // the reason, if any, to suspect that the database lacks writes of this region
	StockAtRiskSince       time.Time                // since when a write without the peers' confirmation may freeze stock; zero if it would not
}

// BlockedEntry describes the oldest entry of a log that is stored but not applied.
type BlockedEntry struct {
	MissingDep region.Position // the missing dependency (I6)
	Since      time.Time
}

// EntryDeps is the position of an applied entry, and those of its dependencies that are applied here.
type EntryDeps struct {
	Position region.Position
	Deps     crdt.Vector
}
