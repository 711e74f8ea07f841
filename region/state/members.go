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
	// minDroppedPerRecord is the number of rows that a transaction may drop for each deleted record, however many
	// records it deletes.
	fewMembers = 8
	// To find a visible member, the writer scans at most maxScanPerRecord hidden members of one record, and
	// maxScanPerTx in one transaction.
	maxHidden, maxSearched = 1000, 10_000
)

// requestMembers asks ResolveMembers to add up to n members of the record to the read set, in addition to the members
// that the transaction changes.
func (r *Rows) wantMembers(ref region.Ref, n int) {
	if r.whole[ref] {
		return
	}
	if r.unlisted == nil {
		r.unlisted = map[region.Ref]int{}
	}
	r.unlisted[ref] = max(r.unlisted[ref], n)
}

// addToSet adds ref to *set, allocating the map if it is nil.
func mark(set *map[region.Ref]bool, ref region.Ref) {
	if *set == nil {
		*set = map[region.Ref]bool{}
	}
	(*set)[ref] = true
}

// maxDropped returns the approximate number of rows of deleted records that this transaction may drop.
func (r *Rows) maxDropped() int { return cmp.Or(r.Basis.MaxDropped, MaxDropped) }

// MemberLister lists the names of the stored tags or fields of records, including hidden ones.
type Lister interface {
	// FirstMembers returns the first members of each record in sorted order, up to the record's limit.
	FirstMembers(most map[region.Ref]int) (map[region.Ref][]string, error)
	// FieldsAfter returns the fields of the given prefs records that a log in after wrote later than its position
	// there, and the fields that have a shadow.
	FieldsAfter(keys []string, after crdt.Vector) ([]Member, error)
}

// ResolveMembers looks up the names of the members that were requested by record rather than by name, and adds them to
// the read set. The store calls it before it loads the rows.
func (r *Rows) List(from Lister) error {
	if len(r.unlisted)+len(r.dropping) == 0 {
		return nil
	}
	if err := r.listUnseen(from); err != nil {
		return err
	}
	needed, most, changed := r.unlisted, map[region.Ref]int{}, r.members()
	for ref := range needed {
		if r.searching[ref] {
			r.searched = min(maxHidden, max(maxSearched/len(r.searching), fewMembers))
			needed[ref] = max(needed[ref], r.searched)
		}
		needed[ref] += len(changed[ref])
		most[ref] = needed[ref]
	}
	for ref := range r.dropping {
		most[ref] = max(most[ref], 1+max(r.maxDropped()/len(r.dropping), min(fewMembers, r.maxDropped())))
	}
	r.unlisted, r.dropping = nil, nil
	found, err := from.FirstMembers(most)
	for ref := range most {
		names := found[ref]
		if len(names) < most[ref] {
			mark(&r.whole, ref)
		} else {
			names = names[:needed[ref]]
		}
		for _, name := range names {
			r.WantMember(ref.Class, Member{ref.Key, name})
		}
	}
	return err
}

// resolveUnsyncedFields adds to the read set the prefs fields that may survive a deletion or be replaced by their
// shadows. The deletion must examine these fields individually, and cannot just hide them.
func (r *Rows) listUnseen(from Lister) error {
	if len(r.unseen) == 0 || len(r.dropping) == 0 {
		return nil
	}
	var keys []string
	for ref := range r.dropping {
		keys = append(keys, ref.Key)
	}
	fields, err := from.FieldsAfter(keys, r.unseen)
	for _, field := range fields {
		if field.Name != expiryField {
			r.WantMember(region.Prefs, field)
		}
	}
	return err
}

// memberNames returns the sorted names of the tags and fields in the read set, by record.
func (r *Rows) members() map[region.Ref][]string {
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

// membersOf returns the names of the record's tags or fields that the transaction has loaded.
func (c *Cycle) membersOf(class region.Class, key string) []string {
	if c.members == nil {
		c.members = c.Rows.members()
	}
	return c.members[region.Ref{Class: class, Key: key}]
}

// checkAnyMember implements deletionRules.checkExists for sets and prefs. The callback row reports whether a member was
// stored when the transaction began, and whether it is still live.
func (c *Cycle) missingMembers(ref region.Ref, row func(Member) (stored, left bool)) error {
	rows := 0
	for _, name := range c.membersOf(ref.Class, ref.Key) {
		c.purge(ref.Class, Member{ref.Key, name})
		stored, left := row(Member{ref.Key, name})
		if left {
			return nil
		}
		if stored {
			rows++
		}
	}
	if rows >= cmp.Or(c.Rows.searched, maxHidden) && !c.Rows.whole[ref] && len(c.Rows.life(ref).Cleared) > 0 {
		return &region.RetryLaterError{Reason: "the rows of the deleted record are still being dropped, and may hide newer ones"}
	}
	return region.ErrNotFound
}

// purgeHidden drops the writes to the tag or field m that an earlier deletion has hidden, and records them in the
// ledger. It must run before m is used, so that a deleted write never takes part in a merge.
func (c *Cycle) purge(class region.Class, m Member) {
	life := c.Rows.life(region.Ref{Class: class, Key: m.Key})
	switch {
	case len(life.Cleared) == 0:
	case class == region.Tags:
		c.dropAdds(c.Rows.Tags[m], life.Hides)
	case life.HidesField(c.Rows.Prefs[m].Now):
		cell := c.Rows.Prefs[m]
		c.drop(region.Prefs, m, cell.Now, life.Begun, life.Late)
		cell.Now = crdt.Register{}
	}
}
