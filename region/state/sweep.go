package state

import (
	"maps"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// SoftDeleteSweep describes one garbage collection step over the soft-deleted rows of deleted records of one class: tags, fields, or
// text runs. The store reads and deletes them by range, which is much faster than row by row.
type SoftDeleteSweep struct {
	Class  region.Class
	Ranges []MemberRange
}

// MemberRange selects the rows of the record Key with names from First to Last, inclusive. A row is named after its
// tag, its field or, in a text, the ID of its first character.
type MemberRange struct{ Key, First, Last string }

// AddSweepReads adds the given tags or fields to the read set for purging, as one range per record. members must be
// sorted.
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

// SoftDeletedUpTo returns the version vector up to which the rows in the given range were soft-deleted when the
// transaction began.
func (r *Rows) SoftDeletedUpTo(of MemberRange) crdt.Vector {
	return r.Lifecycles[r.Sweep.Class][of.Key].Old.SoftDeletedUpTo
}

// SweepSoftDeleted updates the ledger's event counts for the soft-deleted tags and fields that the store is about to
// drop. Rows of texts need no such update.
func (c *Tx) SweepSoftDeleted() {
	for _, r := range c.Rows.Sweep.Ranges {
		for _, name := range c.loadedMemberNames(c.Rows.Sweep.Class, r.Key) {
			c.purgeSoftDeleted(c.Rows.Sweep.Class, Member{r.Key, name})
		}
	}
}

// FinishSweep removes a record's soft-deletion marker after its rows up to the given version vector have been purged.
// The marker of any later deletion remains.
func (c *Tx) FinishSweep(ref region.Ref, purgedUpTo crdt.Vector) {
	lifecycle := c.Rows.lifecycle(ref)
	maps.DeleteFunc(lifecycle.SoftDeletedUpTo, func(log crdt.Origin, seq uint64) bool { return purgedUpTo[log] >= seq })
	if len(lifecycle.SoftDeletedUpTo) == 0 {
		lifecycle.LateWriteThreshold = 0
	}
}
