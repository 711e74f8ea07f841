package history

import (
	"time"

	"github.com/pangea-db/pangea/region"
)

// Format is the version of the files that this package writes, and the only one it reads.
const Format = 1

// Header is the first line of a history file. It describes the recorded run.
type Header struct {
	Format  int       `json:"pangea_history"`
	Run     string    `json:"run"` // unique ID of the run; WriteRunMarker also stores it in the regions
	Started time.Time `json:"started"`
	Seed    uint64    `json:"seed"`
	Prefix  string    `json:"prefix"` // prefix of every key
	Config  any       `json:"config"`
	Machine any       `json:"machine"` // hardware and commit of the generator

	// Ledgers holds each region's write statistics before the first operation, as a baseline for the checker (I9).
	Ledgers Ledgers `json:"ledgers"`
}

// Ledgers maps the name of each region to its ledger: the counts of its writes and of what became of them.
type Ledgers map[string][]region.LedgerRow

// trailer is the last line of a history file. Its operation count lets a reader detect truncation.
type trailer struct {
	Operations *uint64 `json:"operations"`
}
