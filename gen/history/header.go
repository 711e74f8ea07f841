package history

import (
	"time"

	"github.com/pangea-db/pangea/region"
)

// Format is the version of the files that this package writes, and the only one it reads.
const Format = 1

// Header is the first line of a history.
type Header struct {
	Format  int       `json:"pangea_history"`
	Run     string    `json:"run"` // run ID, also stored in the world by WriteRunMarker
	Started time.Time `json:"started"`
	Seed    uint64    `json:"seed"`
	Prefix  string    `json:"prefix"` // prefix of every key
	Config  any       `json:"config"`
	Machine any       `json:"machine"` // hardware and commit of the generator

	// Ledgers holds the ledger of each region before the first operation (I9).
	Ledgers Ledgers `json:"ledgers"`
}

// Ledgers maps the name of each region to its ledger.
type Ledgers map[string][]region.LedgerRow

// trailer is the last line of a history.
type trailer struct {
	Operations *uint64 `json:"operations"`
}
