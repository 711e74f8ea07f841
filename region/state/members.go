package state

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// The members of a record are the tags of a set or the fields of a prefs record, with one row each. Most writes name
// the members that they touch. Deletions and existence checks do not, so this file lists members for them, within the
// limits of one transaction.

const (
	// minPurgedRowsPerRecord is the number of rows of each deleted record that a transaction may drop even if its
	// overall row budget is used up. Small records thus never wait for the garbage collector.
	minPurgedRowsPerRecord = 8
	// These limits bound the soft-deleted rows that the writer scans when it checks whether a set or prefs record still
	// has a live tag or field.
	maxScannedRowsPerRecord, maxScannedRowsPerTx = 1000, 10_000
)

// requestMemberListing requests that up to n of the record's tags or fields be loaded, in addition to those that the
// transaction changes. AddRequestedMembersToReadSet later looks up their names.
func (r *Rows) requestMemberListing(ref region.Ref, n int) {
	if r.fullyLoadedRecords[ref] {
		return
	}
	if r.memberListLimits == nil {
		r.memberListLimits = map[region.Ref]int{}
	}
	r.memberListLimits[ref] = max(r.memberListLimits[ref], n)
}

// addToSet adds ref to *set, allocating the map if it is nil.
func addToSet(set *map[region.Ref]bool, ref region.Ref) {
	if *set == nil {
		*set = map[region.Ref]bool{}
	}
	(*set)[ref] = true
}

// purgedRowLimit returns the approximate number of rows of deleted records that this transaction may drop.
func (r *Rows) purgedRowLimit() int { return cmp.Or(r.Context.MaxPurgedRowsPerTx, MaxPurgedRowsPerTx) }

// MemberLister lists the names of the stored tags or fields of records, including soft-deleted ones.
type MemberLister interface {
	// FirstMembers returns the first tags or field names of each record in sorted order, up to the limit given for that
	// record. It may raise the limit of a record that is cheap to load and delete as a whole.
	FirstMembers(limits map[region.Ref]int) (map[region.Ref][]string, error)
	// FieldsAfter returns the fields of the given prefs records that were written after the given log positions. Writes
	// from logs that the vector omits are ignored. It also returns the fields that have an entry in
	// Lifecycle.RevivableWrites.
	FieldsAfter(keys []string, after crdt.Vector) ([]Member, error)
	// LiveMembers visits the first limit tags or fields of each record that are neither removed nor soft-deleted. It
	// may stop early once the visited values of a record exceed maxBytes.
	LiveMembers(refs []region.Ref, limit, maxBytes int, visit func(*Row)) error
}

// AddRequestedMembersToReadSet lists the tags or fields of the records that the transaction may delete or check for existence, and
// adds them to the read set. The store calls it before it loads the rows.
func (r *Rows) AddRequestedMembersToReadSet(from MemberLister) error {
	if err := r.copyMembers(from); err != nil || len(r.memberListLimits)+len(r.pendingPrefsDeletions) == 0 {
		return err
	}
	if err := r.addSurvivingFieldReads(from); err != nil {
		return err
	}
	needed, limits, changed := r.memberListLimits, map[region.Ref]int{}, r.memberNames()
	for ref := range needed {
		if r.needsExistenceScan[ref] {
			r.existenceScanLimit = min(maxScannedRowsPerRecord, max(maxScannedRowsPerTx/len(r.needsExistenceScan), minPurgedRowsPerRecord))
			needed[ref] = max(needed[ref], r.existenceScanLimit)
		}
		needed[ref] += len(changed[ref])
		limits[ref] = needed[ref]
	}
	for ref := range r.pendingPrefsDeletions {
		limits[ref] = max(limits[ref], 1+max(r.purgedRowLimit()/len(r.pendingPrefsDeletions), min(minPurgedRowsPerRecord, r.purgedRowLimit())))
	}
	r.memberListLimits, r.pendingPrefsDeletions = nil, nil
	found, err := from.FirstMembers(limits)
	for ref := range limits {
		names := found[ref]
		if len(names) < limits[ref] {
			addToSet(&r.fullyLoadedRecords, ref)
		} else {
			names = names[:needed[ref]]
		}
		for _, name := range names {
			r.AddMemberRead(ref.Class, Member{ref.Key, name})
		}
	}
	return err
}

// addSurvivingFieldReads adds to the read set the fields that may survive their record's deletion
// (crdt.Lifecycle.Spares). These fields cannot be soft-deleted in bulk.
func (r *Rows) addSurvivingFieldReads(from MemberLister) error {
	if len(r.loadFieldsWrittenAfter) == 0 || len(r.pendingPrefsDeletions) == 0 {
		return nil
	}
	var keys []string
	for ref := range r.pendingPrefsDeletions {
		keys = append(keys, ref.Key)
	}
	fields, err := from.FieldsAfter(keys, r.loadFieldsWrittenAfter)
	for _, field := range fields {
		if field.Name != expiryPseudoField {
			r.AddMemberRead(region.Prefs, field)
		}
	}
	return err
}

// memberNames returns the sorted names of the tags and fields in the read set, by record.
func (r *Rows) memberNames() map[region.Ref][]string {
	names := map[region.Ref][]string{}
	for class, members := range map[region.Class]iter.Seq[Member]{region.Tags: maps.Keys(r.Tags), region.Prefs: maps.Keys(r.Prefs)} {
		for m := range members {
			ref := region.Ref{Class: class, Key: m.Key}
			names[ref] = append(names[ref], m.Name)
		}
	}
	for _, some := range names {
		slices.Sort(some)
	}
	return names
}

// loadedMemberNames returns the names of the record's tags or fields that the transaction has loaded.
func (c *Tx) loadedMemberNames(class region.Class, key string) []string {
	if c.memberNamesByRecord == nil {
		c.memberNamesByRecord = c.Rows.memberNames()
	}
	return c.memberNamesByRecord[region.Ref{Class: class, Key: key}]
}

var errRowsNotYetDropped error = &region.RetryLaterError{Reason: "the rows of the deleted record are still being dropped, and may hide newer ones"}

// checkHasLiveMember returns nil if the record has a tag or field that is not deleted, and region.ErrNotFound if it has
// none. It returns a region.RetryLaterError if too few rows were loaded to be certain.
func (c *Tx) checkHasLiveMember(ref region.Ref, memberState func(Member) (stored, live bool)) error {
	rows := 0
	for _, name := range c.loadedMemberNames(ref.Class, ref.Key) {
		c.purgeSoftDeleted(ref.Class, Member{ref.Key, name})
		stored, live := memberState(Member{ref.Key, name})
		if live {
			return nil
		}
		if stored {
			rows++
		}
	}
	deleted, applied := c.Rows.lifecycle(ref).SoftDeletedUpTo, c.Rows.Context.Applied
	allDeleted := len(applied) > 0 && deleted.Covers(applied) // as after a deletion in this transaction
	if rows >= cmp.Or(c.Rows.existenceScanLimit, maxScannedRowsPerRecord) && !c.Rows.fullyLoadedRecords[ref] && len(deleted) > 0 && !allDeleted {
		return errRowsNotYetDropped
	}
	return region.ErrNotFound
}

// purgeSoftDeleted drops the soft-deleted writes to one tag or field, and counts them in the ledger. It must run before
// the tag or field is used, so that a deleted write never takes part in a merge.
func (c *Tx) purgeSoftDeleted(class region.Class, m Member) {
	lifecycle := c.Rows.lifecycle(region.Ref{Class: class, Key: m.Key})
	switch {
	case len(lifecycle.SoftDeletedUpTo) == 0:
	case class == region.Tags:
		c.dropTagAdds(c.Rows.Tags[m], lifecycle.IsSoftDeleted)
	case lifecycle.IsFieldSoftDeleted(c.Rows.Prefs[m].New):
		cell := c.Rows.Prefs[m]
		c.recordDeletedWrite(region.Prefs, m, cell.New, lifecycle.LastDeletion, lifecycle.LateWriteThreshold)
		cell.New = crdt.Register{}
	}
}
