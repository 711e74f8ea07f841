package state

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Tally counts events of one log and class by how they ended (I9). All others are live: stored in a row.
type Tally struct {
	Committed  int64 // all of them
	Merged     int64 // in rows that name no event: counters, tag removals, texts
	Superseded int64
	Concurrent int64
	ClockSkew  int64
	Removed    int64
	Lost       int64 // withheld from other regions, and gone with the database
}

// End counts n events that ended with verdict v.
func (t *Tally) End(v crdt.Verdict, n int64) { *t.sum(v) += n }

// Ended is the number of events that ended with verdict v.
func (t *Tally) Ended(v crdt.Verdict) int64 { return *t.sum(v) }

func (t *Tally) sum(v crdt.Verdict) *int64 {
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

// Account is what a cycle adds to the ledger. Each region counts the events of its own logs only.
type Account struct {
	Tallies   map[Book]*Tally
	Conflicts []Conflict
	// DropConflicts deletes all that are listed, these too: the database has missed an erasure.
	DropConflicts bool
}

// Book names a row of the ledger.
type Book struct {
	Origin crdt.Origin
	Class  region.Class
}

// Conflict is a write of this region that lost to a concurrent one or, by clock skew, to one that it had
// seen.
type Conflict struct {
	Class region.Class
	Member
	crdt.Loss
}

func (a *Account) tally(o crdt.Origin, c region.Class) *Tally {
	book := Book{o, c}
	if a.Tallies[book] == nil {
		a.Tallies[book] = new(Tally)
	}
	return a.Tallies[book]
}
