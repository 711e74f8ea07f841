package state

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// This file finds the records that are lost in a merge of log entries. It copies each record that the entries may
// expire, follows the events on its expiry, and lists the copy if the record ends up expired.

const (
	// One transaction copies about this many tags and fields, of this size. Further records are truncated to nothing.
	maxCopiedMembersPerTx, maxCopiedBytesPerTx = 1_000_000, 64 << 20
	copiedRecordsPerQuery                      = 50
)

// AddLostRecordReads requests the rows of each record that the peers' entries may expire while it is unexpired here.
// The records' lifecycles must already be loaded. It reports whether the store must load more rows.
func (r *Rows) AddLostRecordReads() bool {
	for _, ref := range r.expiringRecords {
		if r.recordCopies[ref] != nil || !outlasts(r.lifecycle(ref).Expires(), r.Context.Now) {
			continue
		}
		if r.recordCopies == nil {
			r.recordCopies = map[region.Ref]*recordCopy{}
		}
		r.recordCopies[ref] = newRecordCopy(ref, r.lifecycle(ref))
		if !hasMembers(ref.Class) {
			deletionRulesOf(ref.Class).addExistenceReads(r, ref.Key)
		}
	}
	return len(r.recordCopies) > 0
}

// copyMembers fills the copies of sets and prefs. Their rows stay out of the read set, so that the transaction does not
// have to drop them.
func (r *Rows) copyMembers(from MemberLister) error {
	refs, err := r.copiedRecordsWithMembers(from)
	members, bytes := 0, 0
	for some := range slices.Chunk(refs, copiedRecordsPerQuery) {
		if err != nil || members >= maxCopiedMembersPerTx || bytes >= maxCopiedBytesPerTx {
			for _, ref := range some {
				r.recordCopies[ref].truncated = true
			}
			continue
		}
		err = from.LiveMembers(some, maxLostMembers+1, maxLostBytes, func(row *Row) {
			r.recordCopies[row.ref()].addRow(row)
			members, bytes = members+1, bytes+len(row.MemberName)+len(row.Register.Value)
		})
	}
	return err
}

// copiedRecordsWithMembers returns the copied sets and prefs that have rows. Most have none, because the merged entries
// create them, and the store knows that without a query.
func (r *Rows) copiedRecordsWithMembers(from MemberLister) (refs []region.Ref, err error) {
	if len(r.recordCopies) == 0 {
		return nil, nil
	}
	limits := map[region.Ref]int{}
	for _, ref := range r.expiringRecords {
		if r.recordCopies[ref] != nil && hasMembers(ref.Class) && limits[ref] == 0 {
			refs, limits[ref] = append(refs, ref), 1
		}
	}
	first, err := from.FirstMembers(limits)
	return slices.DeleteFunc(refs, func(ref region.Ref) bool { return len(first[ref]) == 0 }), err
}

// copyValues fills the copies of profiles, counters and texts.
func (r *Rows) copyValues() {
	for ref, record := range r.recordCopies {
		switch ref.Class {
		case region.Profile:
			record.addRow(&Row{Register: r.Profile[ref.Key].New})
		case region.Counter:
			record.addRow(&Row{Counter: r.Counter[ref.Key].New})
		case region.Text:
			record.addText(r.Text[ref.Key])
		}
	}
}

// noteExpiry takes note of a merged event that has become the record's expiry.
func (c *Tx) noteExpiry(ref region.Ref, expiry region.Expiry, at crdt.Meta, deps crdt.Vector) {
	switch record := c.Rows.recordCopies[ref]; {
	case record == nil || record.deleted:
	case outlasts(expiry, c.now()):
		record.expiredBy, record.expiredOnRequest = nil, false
	case record.expiredBy == nil:
		record.expiredBy, record.expiredOnRequest = crdt.Lifecycle{{Meta: at, Deps: deps}}, expiry.Passed(at.Stamp.Time())
	}
}

// noteDeletion takes note of a deletion that is about to be merged.
func (c *Tx) noteDeletion(d *deletionInProgress) {
	record := c.Rows.recordCopies[d.Ref]
	if record == nil || record.deleted || !d.removesConcurrentWrites() {
		return
	}
	deletion := crdt.Lifecycle{d.Deletion}
	record.deleted = deletion.Compare(*d.lifecycle.winningTombstones(d.Class)) > 0
	if record.deleted && d.Expired && record.expiredBy == nil {
		record.expiredBy = deletion
	}
}

// listLostRecords lists the copies of the records that are lost, and discards all copies.
func (c *Tx) listLostRecords() {
	for _, listed := range c.Ledger.Conflicts {
		if !hasMembers(listed.Class) {
			delete(c.Rows.recordCopies, region.Ref{Class: listed.Class, Key: listed.Key})
		}
	}
	for _, ref := range c.Rows.expiringRecords {
		c.listIfLost(c.Rows.recordCopies[ref], c.Rows.Context.Applied)
		delete(c.Rows.recordCopies, ref)
	}
}
