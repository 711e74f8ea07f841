package feed

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/region"
)

// changedRecords yields the records that the log entry e changes. It skips events that have no effect on reads.
func changedRecords(e *region.Entry) iter.Seq[region.Ref] {
	return func(yield func(region.Ref) bool) {
		for i := range e.Events {
			switch ev := &e.Events[i]; ev.Kind {
			case region.PinnedPlaceholder, region.HandleReserve, region.ErasureStep:
			default:
				if !yield(region.Ref{Class: ev.Class(), Key: ev.Key}) {
					return
				}
			}
		}
		slices.Values(e.PinnedRecords)(yield)
	}
}

// A change identifies a record and the sequence number of an entry that changed it.
type change struct {
	region.Ref
	seq uint64
}

// A changeList holds changes from one log, sorted by key. It is immutable, because watchers share it.
type changeList []change

// withEntries returns a copy of the list that also has the changes made by the given log entries.
func (k changeList) withEntries(entries ...*region.Entry) changeList {
	k = slices.Clone(k)
	for _, e := range entries {
		for ref := range changedRecords(e) {
			ref.Key = strings.Clone(ref.Key) // copy the key, or it would keep the entry's values in memory
			k = append(k, change{ref, e.Seq})
		}
	}
	slices.SortFunc(k, func(a, b change) int {
		return cmp.Or(strings.Compare(a.Key, b.Key), cmp.Compare(a.Class, b.Class), cmp.Compare(a.seq, b.seq))
	})
	return slices.Compact(k)
}

// A keyFilter selects the records that a watcher has subscribed to.
type keyFilter struct {
	prefixes             []string // prefixes to look up; none of them is a prefix of another
	unnormalizedPrefixes []string // the prefixes as the client sent them; nil if Unicode normalization changes none
}

// newKeyFilter returns a filter for keys with one of the prefixes, or for all keys if prefixes is empty. Handles
// (unique names) are stored normalized, so they also match the normalized form of a prefix (region.NormalizeHandleName).
func newKeyFilter(prefixes []string) (s keyFilter) {
	if len(prefixes) == 0 {
		prefixes = []string{""}
	}
	all := slices.Clone(prefixes)
	for _, prefix := range prefixes {
		if folded := region.NormalizeHandleName(prefix); folded != prefix {
			all, s.unnormalizedPrefixes = append(all, folded), prefixes
		}
	}
	slices.Sort(all)
	for _, prefix := range all {
		if n := len(s.prefixes); n == 0 || !strings.HasPrefix(prefix, s.prefixes[n-1]) {
			s.prefixes = append(s.prefixes, prefix)
		}
	}
	return s
}

// matching returns the changes in k that pass the filter, sorted by key.
func (s keyFilter) matching(k changeList) (found []change) {
	for _, root := range s.prefixes {
		i, _ := slices.BinarySearchFunc(k, root, func(c change, root string) int { return strings.Compare(c.Key, root) })
		for ; i < len(k) && strings.HasPrefix(k[i].Key, root); i++ {
			begins := func(prefix string) bool { return strings.HasPrefix(k[i].Key, prefix) }
			if s.unnormalizedPrefixes == nil || k[i].Class == region.Handle || slices.ContainsFunc(s.unnormalizedPrefixes, begins) {
				found = append(found, k[i])
			}
		}
	}
	return found
}
