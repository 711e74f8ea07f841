package state

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
)

// An index entry is a function of a record's rows, so comparing the old and new rows of a transaction gives the entries
// to delete and to insert. An expired record keeps its entry until its rows are deleted, and so does a soft-deleted tag.
// Queries skip both. The entries of an expired record may be parked; a transaction that reads the record moves them back.

// AddIndexReads adds the indexed fields of each prefs record in the read set, because an entry depends on all of them.
// The store calls it after AddRequestedMembersToReadSet.
func (r *Rows) AddIndexReads(catalog index.Catalog) {
	if r.IndexChange != nil { // CountSkipped needs the fields even if the index was dropped or became stale meanwhile.
		r.addIndexedFields(r.IndexChange.Definition)
		return
	}
	for _, ix := range catalog {
		if !ix.Stale {
			r.addIndexedFields(ix.Definition)
		}
	}
}

func (r *Rows) addIndexedFields(d index.Definition) {
	if d.Class != region.Prefs {
		return
	}
	for key := range r.indexedPrefsKeys(d) {
		for _, field := range d.Fields {
			addToReadSet(r.Prefs, Member{key, field.Name})
		}
	}
}

// indexedPrefsKeys returns the prefs records whose entries in d the transaction may change.
func (r *Rows) indexedPrefsKeys(d index.Definition) map[string]bool {
	if r.Sweep.Class == region.Prefs { // It drops only soft-deleted fields, which are in no entry.
		return nil
	}
	keys := map[string]bool{}
	for m := range r.Prefs {
		if d.Covers(m.Key) {
			keys[m.Key] = true
		}
	}
	for key := range r.Lifecycles[region.Prefs] {
		if d.Covers(key) {
			keys[key] = true
		}
	}
	return keys
}

// AddIndexBuildRead adds a row whose entry a step of a build inserts, or that a transaction parks.
func (r *Rows) AddIndexBuildRead(class region.Class, row index.SourceRow) {
	if r.IndexChange != nil && r.IndexChange.Park {
		r.AddLifecycleRead(region.Ref{Class: class, Key: row.Key})
	}
	switch class {
	case region.Profile:
		addToReadSet(r.Profile, row.Key)
	case region.Counter:
		addToReadSet(r.Counter, row.Key)
	case region.Tags:
		r.AddMemberRead(class, Member{row.Key, row.Member})
	case region.Prefs:
		r.AddLifecycleRead(region.Ref{Class: class, Key: row.Key}) // AddIndexReads adds the fields.
	}
}

// CountSkipped returns how many records lack a field of d, or have another type in it. Their rows must have been added
// with AddIndexBuildRead, and loaded.
func (r *Rows) CountSkipped(d index.Definition, sources []index.SourceRow) (n int) {
	for _, row := range sources {
		var entry index.Entry
		switch {
		case d.Class == region.Profile && r.Profile[row.Key].New.Value != "":
			entry = d.ProfileEntry(row.Key, r.Profile[row.Key].New.Value)
		case d.Class == region.Prefs && !row.Deleted:
			_, entry = r.prefsEntries(d, row.Key)
		default:
			continue
		}
		if entry.SortKey == "" {
			n++
		}
	}
	return n
}

// KeysToUnpark returns the records whose parked entries the store must move back before it applies the changes of
// ForEachIndexChange. Every transaction that changes a record or its expiry has read its Lifecycle.
func (r *Rows) KeysToUnpark(ix index.Stored) (keys []string) {
	if ix.ParkedUpTo == "" || ix.Stale || r.IndexChange != nil {
		return nil
	}
	for key, lifecycle := range r.Lifecycles[ix.Class] {
		if ix.Covers(key) && ix.MayBeParked(lifecycle.Old.Expires()) {
			keys = append(keys, key)
		}
	}
	return keys
}

// ForEachIndexChange calls replace for each entry of ix that the transaction changes. Either entry may be zero. During
// the build of ix, removed may be missing from the index, and added may be in it already.
func (r *Rows) ForEachIndexChange(ix index.Stored, replace func(removed, added index.Entry)) {
	step := r.IndexChange
	if ix.Stale || step != nil && step.ID != ix.ID {
		return
	}
	r.forEachEntry(ix.Definition, func(before, after index.Entry) {
		switch {
		case step == nil:
		case !step.Park:
			before = index.Entry{}
		case after.SortKey != "" && step.MayBeParked(r.lifecycle(region.Ref{Class: ix.Class, Key: after.Key}).Expires()):
			after = after.Parked()
		}
		if before != after {
			replace(before, after)
		}
	})
}

// forEachEntry calls visit with the entries of each loaded record before and after the transaction.
func (r *Rows) forEachEntry(d index.Definition, visit func(before, after index.Entry)) {
	switch d.Class {
	case region.Profile:
		for key, cell := range r.Profile {
			if d.Covers(key) {
				visit(profileEntries(d, key, cell))
			}
		}
	case region.Counter:
		visitEntries(r.Counter, visit, func(key string, shares crdt.Shares) (e index.Entry) {
			if d.Covers(key) && shares.Exists() {
				e = d.EntryOf(key, func(int) string { return shares.Value().String() })
			}
			return e
		})
	case region.Tags:
		visitEntries(r.Tags, visit, func(m Member, adds crdt.Dots) (e index.Entry) {
			if d.Covers(m.Key) && len(adds) > 0 {
				e = index.TagEntry(m.Key, m.Name)
			}
			return e
		})
	case region.Prefs:
		for key := range r.indexedPrefsKeys(d) {
			visit(r.prefsEntries(d, key))
		}
	}
}

func visitEntries[K comparable, R any](cells map[K]*RowChange[R], visit func(before, after index.Entry), entryOf func(K, R) index.Entry) {
	for key, cell := range cells {
		visit(entryOf(key, cell.Old), entryOf(key, cell.New))
	}
}

// profileEntries parses an unchanged value, as in a step of a build, only once.
func profileEntries(d index.Definition, key string, cell *RowChange[crdt.Register]) (before, after index.Entry) {
	if after = d.ProfileEntry(key, cell.New.Value); cell.Old.Value == cell.New.Value {
		return after, after
	}
	return d.ProfileEntry(key, cell.Old.Value), after
}

func (r *Rows) prefsEntries(d index.Definition, key string) (before, after index.Entry) {
	lifecycle := r.Lifecycles[region.Prefs][key]
	if lifecycle == nil {
		lifecycle = &RowChange[Lifecycle]{}
	}
	field := func(i int) *RowChange[crdt.Register] { return r.Prefs[Member{key, d.Fields[i].Name}] }
	return d.EntryOf(key, func(i int) string { return lifecycle.Old.visibleValue(field(i).Old) }),
		d.EntryOf(key, func(i int) string { return lifecycle.New.visibleValue(field(i).New) })
}

// visibleValue returns the JSON value of a field, or "" if it is absent, removed or soft-deleted.
func (l *Lifecycle) visibleValue(field crdt.Register) string {
	if field.Null || l.IsFieldSoftDeleted(field) {
		return ""
	}
	return field.Value
}
