package state

import (
	"cmp"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// EventCounts counts the events of one log and class by their outcome (I9). Committed events that are in no other count are
// live, that is, still stored in a row.
type EventCounts struct {
	Committed  int64 // all events, whatever their outcome
	Merged     int64 // events that were folded into an aggregate value: counter updates, tag removals, text edits
	Superseded int64
	Concurrent int64
	ClockSkew  int64
	Removed    int64
	Lost       int64 // events on unreplicated (pinned) keys that were lost with the region's database
}

// Add counts n more events that were dropped for the reason v.
func (t *EventCounts) Add(v crdt.Verdict, n int64) { *t.counterFor(v) += n }

// Count returns the number of events that were dropped for the reason v.
func (t *EventCounts) Count(v crdt.Verdict) int64 { return *t.counterFor(v) }

func (t *EventCounts) counterFor(v crdt.Verdict) *int64 {
	switch v {
	case crdt.Superseded:
		return &t.Superseded
	case crdt.Concurrent:
		return &t.Concurrent
	case crdt.ClockSkew:
		return &t.ClockSkew
	default:
		return &t.Removed
	}
}

// LedgerDelta holds the counts and conflicts that one transaction adds to the ledger, the table that accounts for the
// outcome of every event. Each region counts only its own events, so every event is counted exactly once (I9).
type LedgerDelta struct {
	EventCounts map[LedgerKey]*EventCounts
	Conflicts   []Conflict
	// LostRecordClasses has the class of each conflict that holds a whole record, for metrics.
	LostRecordClasses []region.Class
	// DeleteAllConflicts makes the commit delete all recorded conflicts, including those in Conflicts. It is set if the
	// database has missed an erasure, and can no longer determine which conflicts contain erased data.
	DeleteAllConflicts bool
}

// LedgerKey identifies a row of the ledger.
type LedgerKey struct {
	Origin crdt.Origin
	Class  region.Class
}

// Conflict is a write of this region that lost to a concurrent write or, through clock skew, to a causally earlier
// write. It can also be a whole record that lost to an expiry, which has no verdict.
type Conflict struct {
	Class region.Class
	Member
	crdt.Loss
	expiryReason string // set only for a whole record
}

// Reason returns the value of region.Conflict.Reason.
func (c Conflict) Reason() string { return cmp.Or(c.expiryReason, c.Verdict.String()) }

func (a *LedgerDelta) countsFor(o crdt.Origin, c region.Class) *EventCounts {
	key := LedgerKey{o, c}
	if a.EventCounts[key] == nil {
		a.EventCounts[key] = new(EventCounts)
	}
	return a.EventCounts[key]
}
