package position

import (
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// Local is what this region's writer last committed. It is immutable.
type Local struct {
	Origin   crdt.Origin // the own log
	Till     crdt.Origin // from which the region sells stock (I18)
	Head     region.Head
	Stored   crdt.Vector // includes the own log, as do Applied and Ordinals
	Applied  crdt.Vector
	Ordinals crdt.Vector                     // Applied, counted in events
	Sums     map[crdt.Origin]region.Checksum // of the other logs, up to Stored
	Waiting  map[crdt.Origin]Waiting
	Rests    crdt.Vector      // dependencies of waiting entries that are not stored here
	Causes   map[string]Cause // by region

	Quiet   bool            // no peer waits for the positions that this commit has changed
	Awaited region.Position // the last entry of the own log that peers report at once
	World   region.World    // in which this database last decided about handles
	Format  format.Version  // the newest one that an applied event needs, from format.Deletion on; else 0
	Full    bool            // the database has no room, and takes no writes
	Log     recovery.State  // the recovery state of the own log (I14)
	Synced  bool            // the database has caught up with other regions once, and nothing suggests a restore since
	Doubt   region.Doubt    // whether a former log may be longer than any reachable region knows
}

// Waiting describes the oldest entry of a log that is stored but not applied.
type Waiting struct {
	On    region.Position // the missing dependency (I6)
	Since time.Time
}

// Cause is an applied entry with its dependencies, as far as those are applied here.
type Cause struct {
	At   region.Position
	Deps crdt.Vector
}
