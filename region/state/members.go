package state

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// The rows of a set or of prefs are its members. A cycle names most of those that it needs. This file lists the others, as far
// as one transaction may read them.

const (
	// fewMembers is how many rows of each deleted record a cycle may drop, however many records it deletes.
	fewMembers = 8
	// The writer reads up to maxHidden hidden members of a record to find one that is not hidden, and maxSearched in a cycle.
	maxHidden, maxSearched = 1000, 10_000
)

// wantMembers adds up to n members of a record, beside those that the cycle changes.
func (r *Rows) wantMembers(ref region.Ref, n int) {
	if r.whole[ref] {
		return
	}
	if r.unlisted == nil {
		r.unlisted = map[region.Ref]int{}
	}
	r.unlisted[ref] = max(r.unlisted[ref], n)
}

// mark adds a record to a set, which may be nil.
func mark(set *map[region.Ref]bool, ref region.Ref) {
	if *set == nil {
		*set = map[region.Ref]bool{}
	}
	(*set)[ref] = true
}

// maxDropped is the limit of this cycle.
func (r *Rows) maxDropped() int { return cmp.Or(r.Basis.MaxDropped, MaxDropped) }

// Lister names the rows of records, hidden ones too.
type Lister interface {
	// FirstMembers returns the first members of each record in order: as many as it is asked for, or all.
	FirstMembers(most map[region.Ref]int) (map[region.Ref][]string, error)
	// FieldsAfter returns the fields of some prefs that a log has written after its entry in a vector, and those that have a shadow.
	FieldsAfter(keys []string, after crdt.Vector) ([]Member, error)
}

// List adds the members that are wanted and have no name yet. The store calls it before it fills the rows.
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

// listUnseen adds the fields that a deletion may spare, or replace by their shadows.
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

// members returns the names in Tags and Prefs, sorted.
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

// membersOf returns the tags or fields of a record that the cycle has.
func (c *Cycle) membersOf(class region.Class, key string) []string {
	if c.members == nil {
		c.members = c.Rows.members()
	}
	return c.members[region.Ref{Class: class, Key: key}]
}

// missingMembers is records.missing for a set or prefs. row reports whether a member is stored, and whether it is left of the record.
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
		return &region.NotYet{Why: "the rows of the deleted record are still being dropped, and may hide newer ones"}
	}
	return region.ErrGone
}

// purge drops what is hidden of a tag or a field.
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
