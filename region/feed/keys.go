package feed

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/region"
)

// changed yields the records that an entry changes, as far as a read can show it.
func changed(e *region.Entry) iter.Seq[region.Ref] {
	return func(yield func(region.Ref) bool) {
		for i := range e.Events {
			switch ev := &e.Events[i]; ev.Kind {
			case region.Withheld, region.HandleReserve, region.ErasureStep:
			default:
				if !yield(region.Ref{Class: ev.Class(), Key: ev.Key}) {
					return
				}
			}
		}
		slices.Values(e.Pinned)(yield)
	}
}

// change says that an entry has changed a record.
type change struct {
	region.Ref
	seq uint64
}

// keys are the changes by entries of one log, in the order of their keys. They are never changed: watchers share them.
type keys []change

// with returns k and the changes by more entries.
func (k keys) with(entries ...*region.Entry) keys {
	k = slices.Clone(k)
	for _, e := range entries {
		for ref := range changed(e) {
			ref.Key = strings.Clone(ref.Key) // it shares its memory with the entry's values
			k = append(k, change{ref, e.Seq})
		}
	}
	slices.SortFunc(k, func(a, b change) int {
		return cmp.Or(strings.Compare(a.Key, b.Key), cmp.Compare(a.Class, b.Class), cmp.Compare(a.seq, b.seq))
	})
	return slices.Compact(k)
}

// selection is the records that a watcher wants.
type selection struct {
	roots []string // of these prefixes, none begins with another
	exact []string // as they were sent, if some roots are for handles only; else nil
}

// selectionOf selects the keys with one of the prefixes, or all if there is none. As in a list, a prefix is folded for handles.
func selectionOf(prefixes []string) (s selection) {
	if len(prefixes) == 0 {
		prefixes = []string{""}
	}
	all := slices.Clone(prefixes)
	for _, prefix := range prefixes {
		if folded := region.Fold(prefix); folded != prefix {
			all, s.exact = append(all, folded), prefixes
		}
	}
	slices.Sort(all)
	for _, prefix := range all {
		if n := len(s.roots); n == 0 || !strings.HasPrefix(prefix, s.roots[n-1]) {
			s.roots = append(s.roots, prefix)
		}
	}
	return s
}

// of returns the selected changes, in the order of their keys.
func (s selection) of(k keys) (found []change) {
	for _, root := range s.roots {
		i, _ := slices.BinarySearchFunc(k, root, func(c change, root string) int { return strings.Compare(c.Key, root) })
		for ; i < len(k) && strings.HasPrefix(k[i].Key, root); i++ {
			begins := func(prefix string) bool { return strings.HasPrefix(k[i].Key, prefix) }
			if s.exact == nil || k[i].Class == region.Handle || slices.ContainsFunc(s.exact, begins) {
				found = append(found, k[i])
			}
		}
	}
	return found
}
