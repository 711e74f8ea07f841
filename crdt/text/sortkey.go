package text

const (
	sortKeyGap = 1_000_000_000_000 // the preferred gap between the sort keys of adjacent runs
	maxSortKey = 1 << 62           // an upper bound on all sort keys
)

// sortKey returns n.Place, or maxSortKey if n is nil and thus denotes the end of the text.
func (n *runNode) sortKey() int64 {
	if n == nil {
		return maxSortKey
	}
	return n.Place
}

// allocateSortKey returns an unused sort key between n and the next run. The key is close to n, because most authors
// type forwards.
func (d *Document) allocateSortKey(n *runNode) int64 {
	if n.next.sortKey()-n.Place < 2 {
		d.rebalanceSortKeys(n)
	}
	return n.Place + max(1, min(sortKeyGap, (n.next.sortKey()-n.Place)/4))
}

// rebalanceSortKeys opens a gap after n by evenly respacing the smallest sufficient range of runs around n. A larger
// range must yield wider gaps, so that large ranges are rarely rewritten.
func (d *Document) rebalanceSortKeys(n *runNode) {
	first, last, gaps := n, n.next, int64(1)
	for (last.sortKey()-first.Place)>>20 < gaps*gaps && (first.prev != nil || last != nil) {
		if first.prev != nil {
			first, gaps = first.prev, gaps+1
		}
		if last != nil {
			last, gaps = last.next, gaps+1
		}
	}
	gap := min(sortKeyGap, (last.sortKey()-first.Place)/gaps)
	for n := first.next; n != last; n = n.next {
		n.Place = n.prev.Place + gap
		d.markChanged(n)
	}
}
