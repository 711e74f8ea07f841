package region

import (
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// WriteWatermarks holds a watermark for each region: the time up to which all of that region's writes are applied in a
// database.
type WriteWatermarks struct {
	Applied        crdt.Vector          // the version vector that a database must have applied for CompleteUntil to be valid
	CompleteUntil  map[string]time.Time // for each region, the time up to which all of its writes are applied; zero if there is no new information
	LeavingRegions []string             // regions that were removed from the deployment, and whose writes may still arrive
}
