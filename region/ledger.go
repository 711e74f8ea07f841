package region

import (
	"encoding/json"
	"time"
)

// LedgerRow accounts for the events of one class and origin (I9):
//
//	committed = live + merged + superseded + concurrent + clock_skew + removed + lost
//
// A region counts only the events of its own logs, so the equation holds there at all times.
type LedgerRow struct {
	Class      string `json:"class"`
	Origin     string `json:"origin"`
	Committed  int64  `json:"committed"`
	Live       int64  `json:"live"`       // events that are still stored in a row
	Merged     int64  `json:"merged"`     // events merged into an aggregate, such as a counter's sum
	Superseded int64  `json:"superseded"` // events overwritten by a write that had seen them
	Concurrent int64  `json:"concurrent"` // events that lost to a concurrent write
	ClockSkew  int64  `json:"clock_skew"` // events that lost to a causally earlier write
	Removed    int64  `json:"removed"`    // events that were deleted on purpose
	Lost       int64  `json:"lost"`       // events on unreplicated (pinned) keys that were lost with the region's database
}

// These are the reasons of a Conflict that holds a whole record, which a peer has expired. The ledger does not count such
// conflicts.
const (
	ReasonExpired          = "expired"
	ReasonExpiredTruncated = "expired-truncated" // Some tags or fields are missing, because the record was too large.
)

// Conflict records a write that lost to a concurrent write, together with the winner.
type Conflict struct {
	ID     ConflictID   `json:"id"`
	At     time.Time    `json:"at"` // when this region merged the two writes
	Class  string       `json:"class"`
	Key    string       `json:"key"`
	Field  string       `json:"field,omitempty"` // the prefs field; empty if the write lost to a deletion
	Reason string       `json:"reason"`          // why the write lost, such as "concurrent"; see crdt.Verdict and ReasonExpired
	Loser  ConflictSide `json:"lost"`
	Winner ConflictSide `json:"won"`
}

// ConflictSide is one of the two writes in a Conflict.
type ConflictSide struct {
	Value   json.RawMessage `json:"value"`        // the written value; null if the write removed the field or deleted the record
	Stamp   int64           `json:"stamp,string"` // encoded as a string, because it does not fit a double
	Origin  string          `json:"origin"`
	Seq     uint64          `json:"seq"`
	Ordinal uint64          `json:"ordinal"`
}
