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
	if !d.lastStableVector.Covers(stable) && d.raiseOldestEditableVersion(stable) {
		d.gcPending = true
	}
	if !d.gcPending {
		return false
	}
	d.gcPending = false
	for b := d.startSentinel.block; b != nil && !d.gcPending; b = b.next {
		if !b.garbageFree && b.runCount > 0 {
			d.garbageCollectBlock(b)
			b.mergeIntoPrev()
			d.gcPending = len(d.dirtyRuns)+len(d.deletedRows) >= limit
		}
	}
	d.removeDroppedRunsFromIndex()
	if !d.gcPending {
		d.changesSinceGC = 0
	}
	return d.gcPending
}

// raiseOldestEditableVersion advances the oldest version on which an edit may be based, and reports whether it changed.
// The new version includes every edit of this text that all regions have applied.
func (d *Document) raiseOldestEditableVersion(stable crdt.Vector) bool {
	d.lastStableVector = stable.Clone()
	floor := d.startSentinel.Seen.Clone()
	raise := func(o crdt.Origin, seq uint64) {
		if seq > floor[o] && seq <= stable[o] {
			floor[o] = seq
		}
	}
	for b := d.startSentinel.block; b != nil; b = b.next {
		switch {
		case b.garbageFree:
		case stable.Covers(b.lastChangeByOrigin):
			for o, seq := range b.lastChangeByOrigin {
				raise(o, seq)
			}
		default:
			for n := range b.allRuns() {
				raise(n.Origin, n.Seq)
				for o, seq := range n.Removed {
					raise(o, seq)
				}
			}
		}
	}
	if maps.Equal(floor, d.startSentinel.Seen) {
		return false
	}
	d.startSentinel.Seen = floor
	d.markChanged(d.startSentinel)
	return true
}

// garbageCollectBlock garbage-collects the runs of b and the first run of the next block, whose left neighbour may have
// changed.
func (d *Document) garbageCollectBlock(b *runBlock) {
	b.garbageFree = true
	n := b.first
	for i := b.runCount; i >= 0 && n != nil; i-- {
		next := n.next
		switch {
		case d.isGarbage(n) && d.isLastRunOfOrigin(n):
			d.shrinkToPlaceholder(n)
			b.garbageFree = false // a one-character tombstone remains, so a later garbage collection must revisit this block
		case d.isGarbage(n) || d.mergeIntoPrev(n):
			d.dropRun(n)
		case !d.clearMergeMetadataIfStable(n):
			b.garbageFree = false
		}
		n = next
	}
}

// isFreeOfGarbage reports whether the newly loaded block b contains no garbage.
func (d *Document) isFreeOfGarbage(b *runBlock) bool {
	for n := range b.allRuns() {
		if !d.isInsertedInAllRegions(n) || n.isRemoved() || n != d.startSentinel && n.Seen != nil {
			return false
		}
	}
	return true
}

func (d *Document) dropRun(n *runNode) {
	d.deletedRows, d.unlinkedRuns = append(d.deletedRows, n.ID), append(d.unlinkedRuns, n)
	d.changeCount++
	n.unlink()
}

// removeDroppedRunsFromIndex removes the garbage-collected runs from the index d.runsByOrigin. It finds them by binary
// search, because the index may hold a million runs.
func (d *Document) removeDroppedRunsFromIndex() {
	gaps := map[crdt.Origin][]int{}
	for _, n := range d.unlinkedRuns {
		gaps[n.Origin] = append(gaps[n.Origin], firstRunAfterChar(d.runsByOrigin[n.Origin], n.N)-1)
	}
	for o, at := range gaps {
		slices.Sort(at)
		runs := d.runsByOrigin[o]
		kept := runs[:at[0]]
		for i, gap := range at {
			end := len(runs)
			if i+1 < len(at) {
				end = at[i+1]
			}
			kept = append(kept, runs[gap+1:end]...)
		}
		clear(runs[len(kept):])
		d.runsByOrigin[o] = kept
	}
	d.unlinkedRuns = nil
}

// shrinkToPlaceholder reduces a deleted run to one blank character that keeps the run's last character ID. The origin
// needs that ID to number its next character.
func (d *Document) shrinkToPlaceholder(n *runNode) {
	const char = " "
	if n.Text == char && n.After == (ID{}) && n.Seen == nil {
		return
	}
	if n.charCount > 1 {
		d.deletedRows = append(d.deletedRows, n.ID)
	}
	n.ID, n.After, n.Seen = n.lastID(), ID{}, nil
	n.setText(char, 1)
	d.markChanged(n)
}

// isInsertedInAllRegions reports whether every region has applied the insertion of n, so that its position among its neighbours is
// final.
func (d *Document) isInsertedInAllRegions(n *runNode) bool {
	return n == nil || d.startSentinel.Seen[n.Origin] >= n.Seq
}

// isGarbage reports whether n is removed and no future op can refer to it or depend on it for ordering.
func (d *Document) isGarbage(n *runNode) bool {
	return n.isRemovedAtVersion(d.startSentinel.Seen) && d.isInsertedInAllRegions(n) && d.isInsertedInAllRegions(n.prev) && d.isInsertedInAllRegions(n.next)
}

// isLastRunOfOrigin reports whether the run contains the character that its origin inserted most recently.
func (d *Document) isLastRunOfOrigin(n *runNode) bool {
	runs := d.runsByOrigin[n.Origin]
	return n == runs[len(runs)-1]
}

// mergeIntoPrev appends the run's characters to the preceding run if their character IDs are consecutive, and reports
// whether it did.
func (d *Document) mergeIntoPrev(n *runNode) bool {
	p := n.prev
	if p == nil || p.Origin != n.Origin || p.lastID().N+1 != n.N || p.charCount+n.charCount > maxRunChars ||
		p.isRemoved() || n.isRemoved() || !d.isInsertedInAllRegions(p) || !d.isInsertedInAllRegions(n) {
		return false
	}
	p.setText(p.Text+n.Text, p.charCount+n.charCount)
	d.markChanged(p)
	return true
}

// clearMergeMetadataIfStable discards the metadata that orders a run among concurrent insertions, once every region has applied
// the run. It reports whether the run needs no further garbage collection.
func (d *Document) clearMergeMetadataIfStable(n *runNode) bool {
	if !d.isInsertedInAllRegions(n) || n.isRemoved() {
		return false
	}
	if n != d.startSentinel && (n.Seen != nil || n.After != ID{}) {
		n.After, n.Seen = ID{}, nil
		d.markChanged(n)
	}
	return true
}
