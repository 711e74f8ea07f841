package feed

import (
	"iter"
	"maps"
	"slices"
)

// prefixIndex finds the watchers whose prefixes match a key.
type prefixIndex struct {
	byPrefix            map[string]map[*Watcher]struct{}
	prefixCountByLength []int // element n is the number of watched prefixes of length n
}

func newPrefixIndex() prefixIndex { return prefixIndex{byPrefix: map[string]map[*Watcher]struct{}{}} }

func (x *prefixIndex) add(w *Watcher) {
	for _, prefix := range w.filter.prefixes {
		if x.byPrefix[prefix] == nil {
			x.byPrefix[prefix] = map[*Watcher]struct{}{}
			x.prefixCountByLength = append(x.prefixCountByLength, make([]int, max(0, len(prefix)+1-len(x.prefixCountByLength)))...)
			x.prefixCountByLength[len(prefix)]++
		}
		x.byPrefix[prefix][w] = struct{}{}
	}
}

// remove removes w from the index. It is safe to call while iterating over watchersOf.
func (x *prefixIndex) remove(w *Watcher) {
	for _, prefix := range w.filter.prefixes {
		if delete(x.byPrefix[prefix], w); len(x.byPrefix[prefix]) == 0 {
			delete(x.byPrefix, prefix)
			x.prefixCountByLength[len(prefix)]--
		}
	}
}

func (x *prefixIndex) watchersOf(key string) iter.Seq[*Watcher] {
	return func(yield func(*Watcher) bool) {
		for length, n := range x.prefixCountByLength[:min(len(x.prefixCountByLength), len(key)+1)] {
			if n == 0 {
				continue
			}
			for w := range x.byPrefix[key[:length]] {
				if !yield(w) {
					return
				}
			}
		}
	}
}

// allWatchers returns every watcher in the index, once for each of its prefixes.
func (x *prefixIndex) allWatchers() (all []*Watcher) {
	for _, watchers := range x.byPrefix {
		all = slices.AppendSeq(all, maps.Keys(watchers))
	}
	return all
}
