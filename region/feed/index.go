package feed

import (
	"iter"
	"maps"
	"slices"
)

// prefixIndex finds the watchers whose prefixes match a key.
type index struct {
	byPrefix map[string]map[*Watcher]struct{}
	lengths  []int // element n is the number of watched prefixes of length n
}

func newIndex() index { return index{byPrefix: map[string]map[*Watcher]struct{}{}} }

func (x *index) add(w *Watcher) {
	for _, prefix := range w.wanted.roots {
		if x.byPrefix[prefix] == nil {
			x.byPrefix[prefix] = map[*Watcher]struct{}{}
			x.lengths = append(x.lengths, make([]int, max(0, len(prefix)+1-len(x.lengths)))...)
			x.lengths[len(prefix)]++
		}
		x.byPrefix[prefix][w] = struct{}{}
	}
}

// remove removes w from the index. It is safe to call while iterating over watchersOf.
func (x *index) remove(w *Watcher) {
	for _, prefix := range w.wanted.roots {
		if delete(x.byPrefix[prefix], w); len(x.byPrefix[prefix]) == 0 {
			delete(x.byPrefix, prefix)
			x.lengths[len(prefix)]--
		}
	}
}

func (x *index) of(key string) iter.Seq[*Watcher] {
	return func(yield func(*Watcher) bool) {
		for length, n := range x.lengths[:min(len(x.lengths), len(key)+1)] {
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
func (x *index) all() (all []*Watcher) {
	for _, watchers := range x.byPrefix {
		all = slices.AppendSeq(all, maps.Keys(watchers))
	}
	return all
}
