package region

import (
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// Completeness holds a watermark for each region: the time up to which all of that region's writes are applied in a
// database.
type Completeness struct {
	Applied crdt.Vector          // the watermarks are valid for any database that has applied this vector
	Until   map[string]time.Time // the watermark of each region; zero if there is no new information
	Leaving []string             // regions that were removed from the world, and whose writes may still arrive
}
