package state

import (
	"maps"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Sweep is a step of the garbage collector through the rows of deleted records of one class: tags, fields, or runs of a text. The
// store reads and deletes them by ranges, which takes a fraction of the time that it takes for single rows.
type Sweep struct {
	Class  region.Class
	Ranges []Range
}

// Range is the rows of a record from one name to another, both included. The name of a run of a text is its log, a space, and its
// first number in 19 digits.
type Range struct{ Key, First, Last string }

// WantSweep adds the ranges that contain some members, which are sorted. The store adds their tags or fields when it fills the rows.
func (r *Rows) WantSweep(class region.Class, members []Member) {
	r.Sweep.Class = class
	for i, m := range members {
		if i == 0 || m.Key != members[i-1].Key {
			r.WantLife(region.Ref{Class: class, Key: m.Key})
			r.Sweep.Ranges = append(r.Sweep.Ranges, Range{Key: m.Key, First: m.Name})
		}
		r.Sweep.Ranges[len(r.Sweep.Ranges)-1].Last = m.Name
	}
}

// Hidden returns what covers the hidden rows of a range, as the cycle has read it.
func (r *Rows) Hidden(of Range) crdt.Vector { return r.Lives[r.Sweep.Class][of.Key].Was.Cleared }

// Sweep accounts for the hidden tags and fields that the store is to drop. Runs of texts are in no ledger.
func (c *Cycle) Sweep() {
	for _, r := range c.Rows.Sweep.Ranges {
		for _, name := range c.membersOf(c.Rows.Sweep.Class, r.Key) {
			c.purge(c.Rows.Sweep.Class, Member{r.Key, name})
		}
	}
}

// Swept records that a record has no rows of the writes that cleared covers.
func (c *Cycle) Swept(ref region.Ref, cleared crdt.Vector) {
	life := c.Rows.life(ref)
	maps.DeleteFunc(life.Cleared, func(log crdt.Origin, seq uint64) bool { return cleared[log] >= seq })
	if len(life.Cleared) == 0 {
		life.Late = 0
	}
}
