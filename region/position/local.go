package position

import (
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// Local is the state of this region's database after the writer's last commit. It is immutable.
//
// Invariant: Stored covers Applied, and both have Head.Seq for Origin.
type Local struct {
	Origin        crdt.Origin // the log to which the region appends
	EscrowAccount crdt.Origin // the escrow account from which the region sells stock (I18)
	Head          region.Head
	Stored        crdt.Vector // the last entry of each log that is in the database
	Applied       crdt.Vector
	Ordinals      crdt.Vector                     // the same positions as Applied, counted in events
	Checksums     map[crdt.Origin]region.Checksum // the checksum of each other log up to Stored
	Waiting       map[crdt.Origin]Waiting
	MissingDeps   crdt.Vector      // the entries on which waiting entries depend, and which are not stored here
	Causes        map[string]Cause // by region, an applied entry of its latest log, for View.Shorten

	Quiet     bool             // whether the report of this commit may be delayed, because no peer waits for it
	Awaited   region.Position  // the last entry of the own log that peers must acknowledge without delay
	World     region.World     // the membership under which this database last led handles
	Format    format.Version   // the newest format that an applied event needs, or 0 if that precedes format.Deletion
	DiskFull  bool             // whether the database refuses writes because its disk is full
	Log       recovery.State   // the recovery state of the own log (I14)
	Synced    bool             // whether the database has caught up once, and has shown no sign of a restore since
	Suspicion region.Suspicion // the reason, if any, to suspect that the database lacks writes of this region
}

// Waiting describes the oldest entry of a log that is stored but not applied.
type Waiting struct {
	On    region.Position // the missing dependency (I6)
	Since time.Time
}

// Cause is the position of an applied entry, and those of its dependencies that are applied here.
type Cause struct {
	At   region.Position
	Deps crdt.Vector
}
