package text

import (
	"maps"
	"slices"

	"github.com/pangea-db/pangea/crdt"
)

// Collect garbage-collects the document's tombstones and ordering metadata up to the version vector stable. Every edit
// that is applied later must causally follow that vector. One call changes about limit rows, and reports whether work
// remains.
//
// A removed run is discarded once its removal and the insertions of both neighbours are stable. No future op refers to
// its characters, because the op's author has seen them removed. No future op needs it for ordering either, because
// there is no concurrent insertion next to it. The last run of each log is kept as a one-character placeholder, because
// the log's next character is numbered after it.
//
// Adjacent runs with consecutive numbers are merged. They arise when characters are typed one by one, or when the run
// between them is discarded.
func (d *Document) Collect(stable crdt.Vector, limit int) (more bool) {
	if !d.lastStable.Covers(stable) && d.raiseFloor(stable) {
		d.collectPending = true
	}
	if !d.collectPending {
		return false
	}
	d.collectPending = false
	for b := d.start.block; b != nil && !d.collectPending; b = b.next {
		if !b.collected && b.runCount > 0 {
			d.collectBlock(b)
			b.mergeIntoPrev()
			d.collectPending = len(d.changed)+len(d.deletedRows) >= limit
		}
	}
	d.unindexDropped()
	if !d.collectPending {
		d.uncollected = 0
	}
	return d.collectPending
}

// raiseOldestEditableVersion advances the oldest version on which an edit may be based, d.startSentinel.Seen. The new
// version includes all changes of this text that every region has applied, according to the vector stable. It reports
// whether the version advanced.
func (d *Document) raiseFloor(stable crdt.Vector) bool {
	d.lastStable = stable.Clone()
	floor := d.start.Seen.Clone()
	raise := func(o crdt.Origin, seq uint64) {
		if seq > floor[o] && seq <= stable[o] {
			floor[o] = seq
		}
	}
	for b := d.start.block; b != nil; b = b.next {
		switch {
		case b.collected:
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
	d.markChanged(d.start)
	return true
}

// collectBlock garbage-collects the runs of b and the first run of the next block, whose left neighbour may have
// changed.
func (d *Document) collectBlock(b *block) {
	b.collected = true
	n := b.first
	for i := b.runCount; i >= 0 && n != nil; i-- {
		next := n.next
		switch {
		case d.isGarbage(n) && d.isLastOfLog(n):
			d.shrinkToPlaceholder(n)
			b.collected = false // revisit the block: the placeholder tombstone can be dropped once its origin inserts another character
		case d.isGarbage(n) || d.mergeIntoPrev(n):
			d.dropRun(n)
		case !d.clearOrderingData(n):
			b.collected = false
		}
		n = next
	}
}

// isCollected reports whether the newly loaded block b contains no garbage.
func (d *Document) isCollected(b *block) bool {
	for n := range b.all() {
		if !d.isStable(n) || n.removed() || n != d.start && n.Seen != nil {
			return false
		}
	}
	return true
}

func (d *Document) dropRun(n *node) {
	d.deletedRows, d.dropped = append(d.deletedRows, n.ID), append(d.dropped, n)
	d.edits++
	n.unlink()
}

// removeDroppedFromIndex removes the garbage-collected runs from the index d.runsByOrigin. It finds them by binary
// search, because the index may hold a million runs.
func (d *Document) unindexDropped() {
	gaps := map[crdt.Origin][]int{}
	for _, n := range d.dropped {
		gaps[n.Origin] = append(gaps[n.Origin], firstRunAbove(d.runs[n.Origin], n.N)-1)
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

// shrinkToPlaceholder reduces a deleted run to one blank character that keeps the run's last character ID. The origin
// needs that ID to number its next character.
func (d *Document) shrinkToPlaceholder(n *node) {
	const char = " "
	if n.Text == char && n.After == (ID{}) && n.Seen == nil {
		return
	}
	if n.chars > 1 {
		d.deletedRows = append(d.deletedRows, n.ID)
	}
	n.ID, n.After, n.Seen = n.lastID(), ID{}, nil
	n.setText(char, 1)
	d.markChanged(n)
}

// isStable reports whether every region has applied the insertion of n, so that its position among its neighbours is
// final.
func (d *Document) isStable(n *node) bool { return n == nil || d.start.Seen[n.Origin] >= n.Seq }

// isGarbage reports whether n is removed and no future op can refer to it or depend on it for ordering.
func (d *Document) isGarbage(n *node) bool {
	return n.removedIn(d.start.Seen) && d.isStable(n) && d.isStable(n.prev) && d.isStable(n.next)
}

// isLastRunOfOrigin reports whether the run contains the character that its origin inserted most recently.
func (d *Document) isLastOfLog(n *node) bool {
	runs := d.runs[n.Origin]
	return n == runs[len(runs)-1]
}

// mergeIntoPrev appends the run's characters to the preceding run if their character IDs are consecutive, and reports
// whether it did.
func (d *Document) mergeIntoPrev(n *node) bool {
	p := n.prev
	if p == nil || p.Origin != n.Origin || p.lastID().N+1 != n.N || p.chars+n.chars > maxRunChars ||
		p.removed() || n.removed() || !d.isStable(p) || !d.isStable(n) {
		return false
	}
	p.setText(p.Text+n.Text, p.chars+n.chars)
	d.markChanged(p)
	return true
}

// clearOrderingData discards the metadata that orders a run among concurrent insertions, once every region has applied
// the run. It reports whether the run needs no further garbage collection.
func (d *Document) clearOrderingData(n *node) bool {
	if !d.isStable(n) || n.removed() {
		return false
	}
	if n != d.start && (n.Seen != nil || n.After != ID{}) {
		n.After, n.Seen = ID{}, nil
		d.markChanged(n)
	}
	return true
}
