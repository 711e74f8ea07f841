package text

import (
	"maps"
	"slices"

	"github.com/pangea-db/pangea/crdt"
)

// Collect discards the tombstones and metadata that only versions older than stable need. The author of every op that
// has yet to be applied to d must have seen stable. Collect changes about limit rows, and reports whether work remains
// for another call.
//
// A removed run is discarded once its removal and the insertions of both neighbours are stable. No future op refers to
// its characters, because the op's author has seen them removed. No future op needs it for ordering either, because
// there is no concurrent insertion next to it. The last run of each log is kept as a one-character placeholder, because
// the log's next character is numbered after it.
//
// Adjacent runs with consecutive numbers are merged. They arise when characters are typed one by one, or when the run
// between them is discarded.
func (d *Document) Collect(stable crdt.Vector, most int) (more bool) {
	if !d.asked.Covers(stable) && d.settle(stable) {
		d.unfinished = true
	}
	if !d.unfinished {
		return false
	}
	d.unfinished = false
	for b := d.start.block; b != nil && !d.unfinished; b = b.next {
		if !b.settled && b.runs > 0 {
			d.sweep(b)
			b.merge()
			d.unfinished = len(d.changed)+len(d.gone) >= most
		}
	}
	d.unlist()
	if !d.unfinished {
		d.open = 0
	}
	return d.unfinished
}

// raiseFloor raises d.start.Seen, the oldest version that can still be edited, to the latest changes of this text that
// stable covers. It reports whether the version rose.
func (d *Document) settle(stable crdt.Vector) bool {
	d.asked = stable.Clone()
	floor := d.start.Seen.Clone()
	raise := func(o crdt.Origin, seq uint64) {
		if seq > floor[o] && seq <= stable[o] {
			floor[o] = seq
		}
	}
	for b := d.start.block; b != nil; b = b.next {
		switch {
		case b.settled:
		case stable.Covers(b.newest):
			for o, seq := range b.newest {
				raise(o, seq)
			}
		default:
			for n := range b.all() {
				raise(n.Origin, n.Seq)
				for o, seq := range n.Removed {
					raise(o, seq)
				}
			}
		}
	}
	if maps.Equal(floor, d.start.Seen) {
		return false
	}
	d.start.Seen = floor
	d.mark(d.start)
	return true
}

// collectBlock garbage-collects the runs of b and the first run of the next block, whose left neighbour may have
// changed.
func (d *Document) sweep(b *block) {
	b.settled = true
	n := b.first
	for i := b.runs; i >= 0 && n != nil; i-- {
		next := n.next
		switch {
		case d.needless(n) && d.newest(n):
			d.blank(n)
			b.settled = false // the placeholder can be dropped once its log inserts a later character
		case d.needless(n) || d.absorb(n):
			d.drop(n)
		case !d.forget(n):
			b.settled = false
		}
		n = next
	}
}

// isCollected reports whether the newly loaded block b contains no garbage.
func (d *Document) collected(b *block) bool {
	for n := range b.all() {
		if !d.stable(n) || n.removed() || n != d.start && n.Seen != nil {
			return false
		}
	}
	return true
}

func (d *Document) drop(n *node) {
	d.gone, d.dropped = append(d.gone, n.ID), append(d.dropped, n)
	d.edits++
	n.drop()
}

// unindexDropped removes the dropped runs from d.runs. It finds them by binary search, because d.runs may hold a
// million runs.
func (d *Document) unlist() {
	gaps := map[crdt.Origin][]int{}
	for _, n := range d.dropped {
		gaps[n.Origin] = append(gaps[n.Origin], above(d.runs[n.Origin], n.N)-1)
	}
	for o, at := range gaps {
		slices.Sort(at)
		runs := d.runs[o]
		kept := runs[:at[0]]
		for i, gap := range at {
			end := len(runs)
			if i+1 < len(at) {
				end = at[i+1]
			}
			kept = append(kept, runs[gap+1:end]...)
		}
		clear(runs[len(kept):])
		d.runs[o] = kept
	}
	d.dropped = nil
}

// shrinkToPlaceholder reduces n to one blank character, which preserves only the number of its last character.
func (d *Document) blank(n *node) {
	const letter = " "
	if n.Text == letter && n.After == (ID{}) && n.Seen == nil {
		return
	}
	if n.letters > 1 {
		d.gone = append(d.gone, n.ID)
	}
	n.ID, n.After, n.Seen = n.last(), ID{}, nil
	n.resize(letter, 1)
	d.mark(n)
}

// isStable reports whether every region has applied the insertion of n, so that its position among its neighbours is
// final.
func (d *Document) stable(n *node) bool { return n == nil || d.start.Seen[n.Origin] >= n.Seq }

// isGarbage reports whether n is removed and no future op can refer to it or depend on it for ordering.
func (d *Document) needless(n *node) bool {
	return n.removedIn(d.start.Seen) && d.stable(n) && d.stable(n.prev) && d.stable(n.next)
}

// isLastOfLog reports whether n contains the highest-numbered character of its log.
func (d *Document) newest(n *node) bool {
	runs := d.runs[n.Origin]
	return n == runs[len(runs)-1]
}

// mergeIntoPrev appends the characters of n to the preceding run if their numbers are consecutive, and reports whether
// it did.
func (d *Document) absorb(n *node) bool {
	p := n.prev
	if p == nil || p.Origin != n.Origin || p.last().N+1 != n.N || p.letters+n.letters > maxRun ||
		p.removed() || n.removed() || !d.stable(p) || !d.stable(n) {
		return false
	}
	p.resize(p.Text+n.Text, p.letters+n.letters)
	d.mark(p)
	return true
}

// clearOrderingData clears n.After and n.Seen if the position of n is final. It reports whether n has nothing left to
// collect.
func (d *Document) forget(n *node) bool {
	if !d.stable(n) || n.removed() {
		return false
	}
	if n != d.start && (n.Seen != nil || n.After != ID{}) {
		n.After, n.Seen = ID{}, nil
		d.mark(n)
	}
	return true
}
