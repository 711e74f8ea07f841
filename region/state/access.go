package state

import (
	"iter"
	"maps"
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
)

// Access describes how a coming transaction will use one record, so that its rows can be prefetched. It is only a hint.
type Access struct {
	region.Ref
	// Members are the fields or tags that are written. A profile has one, without a name.
	Members []region.Field
	// ReadsWhole is true if the record's other fields or tags are read too, as for an ETag or a deletion.
	ReadsWhole bool
	// WritesLifecycle is true if the record's expiry or tombstones may change.
	WritesLifecycle bool
	IdempotencyKey  string
	// IndexChange is set if the transaction changes only the entries of that index.
	IndexChange *index.Change
}

// AccessesOfWrites returns an Access for each write, and for each line of an atomic batch.
func AccessesOfWrites(writes []region.Write) []Access {
	all := make([]Access, 0, len(writes))
	for i := range writes {
		idempotencyKey := writes[i].Idempotency.Key
		for w := range writes[i].SingleWrites() {
			a := Access{
				Ref: region.Ref{Class: w.Class(), Key: w.Key}, Members: w.Fields, IdempotencyKey: idempotencyKey,
				ReadsWhole: w.Class() == region.Prefs || needsExistenceCheck(w), WritesLifecycle: w.DeletesOrChangesExpiry(),
			}
			if w.Op == region.PutProfile || w.Member != "" {
				a.Members = []region.Field{{Name: w.Member, Value: w.Value}}
			}
			all, idempotencyKey = append(all, a), ""
		}
	}
	return all
}

// AccessesOfEntries returns an Access for each run of events on one record.
func AccessesOfEntries(entries []*region.Entry) (all []Access) {
	for _, e := range entries {
		all = slices.Grow(all, len(e.Events))
		for i := range e.Events {
			ev := &e.Events[i]
			if ev.Kind == region.PinnedPlaceholder {
				continue
			}
			if ref := (region.Ref{Class: ev.Class(), Key: ev.Key}); len(all) == 0 || all[len(all)-1].Ref != ref {
				all = append(all, Access{Ref: ref})
			}
			all[len(all)-1].addEvent(ev)
		}
	}
	return all
}

func (a *Access) addEvent(ev *region.Event) {
	switch {
	case ev.Kind == region.RecordDelete:
		a.WritesLifecycle, a.ReadsWhole = true, a.Class == region.Prefs
	case ev.Kind == region.ExpirySet:
		a.WritesLifecycle = true
	case a.Class == region.Profile || a.Class == region.Prefs || a.Class == region.Tags:
		a.Members = append(a.Members, region.Field{Name: ev.Member, Value: ev.Value})
	}
}

// Accesses returns the accesses of a transaction of the garbage collector or of an index build, whose read set is r.
func (r *Rows) Accesses() (all []Access) {
	members := r.memberNames()
	for class, lifecycles := range r.Lifecycles {
		for key := range lifecycles {
			a := Access{Ref: region.Ref{Class: class, Key: key}, WritesLifecycle: r.IndexChange == nil && !r.RewritesPrefs, ReadsWhole: r.Sweep.Class == class || r.RewritesPrefs}
			for _, name := range members[a.Ref] {
				a.Members = append(a.Members, region.Field{Name: name})
			}
			all = append(all, a)
		}
	}
	for class, keys := range map[region.Class]iter.Seq[string]{region.Profile: maps.Keys(r.Profile), region.Counter: maps.Keys(r.Counter)} {
		for key := range keys {
			if r.Lifecycles[class][key] == nil {
				all = append(all, Access{Ref: region.Ref{Class: class, Key: key}})
			}
		}
	}
	for i := range all {
		all[i].IndexChange = r.IndexChange
	}
	return all
}

// Affects reports whether a may change the record's entries in ix.
func (a *Access) Affects(ix index.Stored) bool {
	return !ix.Stale && ix.Class == a.Class && ix.Covers(a.Key) && (a.IndexChange == nil || a.IndexChange.ID == ix.ID)
}

// writesFieldOf reports whether a writes one of the fields by which d orders prefs.
func (a *Access) writesFieldOf(d index.Definition) bool {
	return slices.ContainsFunc(a.Members, func(m region.Field) bool {
		return slices.ContainsFunc(d.Fields, func(f index.Field) bool { return f.Name == m.Name })
	})
}

// IndexEntries returns the entries of d that a is likely to delete or insert. Some may be zero. stored returns the current
// value of one of the record's fields, or of the whole profile or counter for the name "".
func (a *Access) IndexEntries(d index.Definition, stored func(name string) string) (entries []index.Entry) {
	if d.Class == region.Tags {
		for _, tag := range a.Members {
			entries = append(entries, index.TagEntry(a.Key, tag.Name))
		}
		return entries
	}
	if d.Class == region.Prefs && len(a.Members) > 0 && !a.writesFieldOf(d) {
		return nil
	}
	before := entryOf(d, a.Key, stored)
	if len(a.Members) == 0 {
		return []index.Entry{before}
	}
	after := entryOf(d, a.Key, func(name string) string {
		if i := slices.IndexFunc(a.Members, func(f region.Field) bool { return f.Name == name }); i >= 0 {
			return a.Members[i].Value
		}
		return stored(name)
	})
	if before == after {
		return nil
	}
	return []index.Entry{before, after}
}

func entryOf(d index.Definition, key string, valueOf func(name string) string) index.Entry {
	switch d.Class {
	case region.Profile:
		return d.ProfileEntry(key, valueOf(""))
	case region.Counter:
		return d.EntryOf(key, func(int) string { return valueOf("") })
	}
	return d.EntryOf(key, func(i int) string { return valueOf(d.Fields[i].Name) })
}
