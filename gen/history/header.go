package history

import (
	"time"

	"github.com/pangea-db/pangea/region"
)

// FormatVersion is the version of the files that this package writes, and the only one it reads.
const FormatVersion = 1

// Header is the first line of a history file. It describes the recorded run.
type Header struct {
	FormatVersion int       `json:"pangea_history"`
	RunID         string    `json:"run"` // unique ID of the run; WriteRunMarker also stores it in the regions
	StartedAt     time.Time `json:"started"`
	Seed          uint64    `json:"seed"`
	KeyPrefix     string    `json:"prefix"` // prefix of every key
	Config        any       `json:"config"`
	Machine       any       `json:"machine"` // hardware and commit of the generator

	// InitialLedgers holds each region's write statistics before the first operation, as a baseline for the checker (I9).
	InitialLedgers LedgersByRegion `json:"ledgers"`
}

// LedgersByRegion maps the name of each region to its ledger: the counts of its writes and of what became of them.
type LedgersByRegion map[string][]region.LedgerRow

// trailer is the last line of a history file. Its operation count lets a reader detect truncation.
type trailer struct {
	OperationCount *uint64 `json:"operations"`
}
