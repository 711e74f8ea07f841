package state

import (
	"maps"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Sweep describes one garbage collection step over the hidden rows of deleted records of one class: tags, fields, or
// text runs. The store reads and deletes them by range, which is much faster than row by row.
type Sweep struct {
	Class  region.Class
	Ranges []MemberRange
}

// MemberRange selects the rows of the record Key with names from First to Last, inclusive. The name of a text run is
// its log, a space, and its first character number in 19 digits.
type MemberRange struct{ Key, First, Last string }

// AddSweepReads adds one range per record, covering the given members, to the read set. members must be sorted. The
// store adds the tags or fields in these ranges when it loads the rows.
func (r *Rows) AddSweepReads(class region.Class, members []Member) {
	r.Sweep.Class = class
	for i, m := range members {
		if i == 0 || m.Key != members[i-1].Key {
			r.AddLifecycleRead(region.Ref{Class: class, Key: m.Key})
			r.Sweep.Ranges = append(r.Sweep.Ranges, MemberRange{Key: m.Key, First: m.Name})
		}
		r.Sweep.Ranges[len(r.Sweep.Ranges)-1].Last = m.Name
	}
}

// HiddenUpTo returns the vector that covered the hidden rows of the range's record at the start of the transaction.
func (r *Rows) HiddenUpTo(of MemberRange) crdt.Vector {
	return r.Lifecycles[r.Sweep.Class][of.Key].Old.HiddenUpTo
}

// Sweep records in the ledger the hidden tags and fields that the store is about to drop. The ledger does not track
// text runs.
func (c *Tx) Sweep() {
	for _, r := range c.Rows.Sweep.Ranges {
		for _, name := range c.membersOf(c.Rows.Sweep.Class, r.Key) {
			c.purgeHidden(c.Rows.Sweep.Class, Member{r.Key, name})
		}
	}
}

// FinishSweep records that all hidden rows of the record that cleared covers have been dropped. Rows that a later
// deletion hid remain hidden.
func (c *Tx) FinishSweep(ref region.Ref, cleared crdt.Vector) {
	lifecycle := c.Rows.lifecycle(ref)
	maps.DeleteFunc(lifecycle.HiddenUpTo, func(log crdt.Origin, seq uint64) bool { return cleared[log] >= seq })
	if len(lifecycle.HiddenUpTo) == 0 {
		lifecycle.LateWriteThreshold = 0
	}
}
