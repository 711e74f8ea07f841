package region

import (
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// Completeness says up to when the writes of each region are applied in a database.
type Completeness struct {
	Applied crdt.Vector          // the times hold for any database that has applied this
	Until   map[string]time.Time // for each region of the world; zero if nothing new is known
	Leaving []string             // regions that were removed from the world, and whose writes may still arrive
}
