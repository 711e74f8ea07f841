package text

import (
	"errors"
	"math"
	"slices"

	"github.com/pangea-db/pangea/crdt"
)

// Errors of Splice.
var (
	ErrPlace = errors.New("the text has no such position")
	ErrSeen  = errors.New("the version is too old: read the text again")
)

// Op is one edit in the form that the log replicates to every region.
type Op struct {
	Remove []CharRange
	After  ID     // the character after which Insert is placed
	N      uint64 // the number of the first inserted character; the others are numbered consecutively
	Insert string
}

// Splice converts an offset-based edit into an Op that can be replicated. It does not modify the document.
//
// The edit replaces removeCount characters at the given offset with insert. Offsets refer to the text as of
// baseVersion, which the document must have applied. origin is the log that will record the edit.
func (d *Document) Splice(at, removeCount int, insert string, baseVersion crdt.Vector, origin crdt.Origin) (Op, error) {
	if !baseVersion.Covers(d.startSentinel.Seen) {
		return Op{}, ErrSeen
	}
	n, k := d.locateOffset(at, baseVersion)
	if n == nil || removeCount < 0 {
		return Op{}, ErrPlace
	}
	chars, ok := visibleRanges(n, k, removeCount, baseVersion)
	if !ok {
		return Op{}, ErrPlace
	}
	op := Op{Remove: d.coalesceRanges(chars)}
	if insert != "" {
		op.After, op.N, op.Insert = insertionAnchor(n, k), d.nextCharNumber(origin), insert
	}
	return op, nil
}

// locateOffset finds a character offset in the text as of the given version. It returns the run n that contains the
// position, and the offset k within that run. n is nil if the offset is out of range.
func (d *Document) locateOffset(at int, version crdt.Vector) (n *runNode, k int) {
	if at < 0 {
		return nil, 0
	}
	b := d.startSentinel.block
	for b.next != nil {
		chars := b.lenAtVersion(version)
		if at <= chars {
			break
		}
		at, b = at-chars, b.next
	}
	for n = b.first; n != nil; n = n.next {
		if !n.isVisibleAtVersion(version) {
			continue
		}
		if at <= n.charCount {
			return n, at
		}
		at -= n.charCount
	}
	return nil, 0
}

// visibleRanges returns the IDs of count characters of the text as of the given version, starting at offset k of the
// run n. ok is false if the text is too short.
//
// The result includes characters that other authors have removed since. The edit must remove them too, because the
// client's next version may include this edit but not those removals.
func visibleRanges(n *runNode, k, count int, version crdt.Vector) (chars []CharRange, ok bool) {
	for ; count > 0 && n != nil; n, k = n.next, 0 {
		if !n.isVisibleAtVersion(version) {
			continue
		}
		some := min(count, n.charCount-k)
		count -= some
		if some > 0 {
			chars = appendRange(chars, CharRange{ID{n.Origin, n.N + uint64(k)}, some})
		}
	}
	return chars, count == 0
}

// appendRange appends next to chars, extending the last range instead if their numbers are consecutive.
func appendRange(chars []CharRange, next CharRange) []CharRange {
	if i := len(chars) - 1; i >= 0 {
		if l := &chars[i]; l.Origin == next.Origin && l.N+uint64(l.Count) == next.N {
			l.Count += next.Count
			return chars
		}
	}
	return append(chars, next)
}

// maxRangeChars is the maximum Count of a CharRange. The entry decoder in package region rejects larger counts.
const maxRangeChars = math.MaxInt32

// coalesceRanges shortens a list of character ID ranges to delete. It merges two ranges from the same origin if all
// characters with IDs between them are already deleted.
func (d *Document) coalesceRanges(chars []CharRange) []CharRange {
	if len(chars) < 2 {
		return chars
	}
	slices.SortFunc(chars, func(a, b CharRange) int { return a.Compare(b.ID) })
	few := chars[:1]
	for _, l := range chars[1:] {
		last := &few[len(few)-1]
		count := l.N - last.N + uint64(l.Count)
		if last.Origin == l.Origin && count <= maxRangeChars && d.isRangeRemoved(l.Origin, last.N+uint64(last.Count), l.N) {
			last.Count = int(count)
		} else {
			few = append(few, l)
		}
	}
	return few
}

// isRangeRemoved reports whether all characters of log o with numbers in [from, to) are removed.
func (d *Document) isRangeRemoved(o crdt.Origin, from, to uint64) bool {
	runs := d.runsByOrigin[o]
	for _, n := range runs[max(firstRunAfterChar(runs, from)-1, 0):] {
		if n.N >= to {
			break
		}
		if n.lastID().N >= from && !n.Run.isRemoved() {
			return false
		}
	}
	return true
}

// Removes returns the number of characters by which op would shorten the text. Characters that are already removed do
// not count.
func (d *Document) Removes(op Op) (chars int) {
	for _, l := range op.Remove {
		end, runs := l.N+uint64(l.Count), d.runsByOrigin[l.Origin]
		for _, n := range runs[max(firstRunAfterChar(runs, l.N)-1, 0):] {
			if n.N >= end {
				break
			}
			if !n.isRemoved() && n.lastID().N >= l.N {
				chars += int(min(end, n.lastID().N+1) - max(l.N, n.N))
			}
		}
	}
	return chars
}

// insertionAnchor returns the character after which an insertion at offset k of the run n is placed: the nearest
// preceding character that is not deleted. A deleted character cannot be the anchor, because another region may
// garbage-collect it.
func insertionAnchor(n *runNode, k int) ID {
	for n.isRemoved() {
		n = n.prev
		k = n.charCount
	}
	return ID{n.Origin, n.N + uint64(max(k, 1)) - 1}
}

// nextCharNumber returns the number for the next character that log o inserts. Collect keeps each log's last character
// for this purpose.
func (d *Document) nextCharNumber(o crdt.Origin) uint64 {
	if runs := d.runsByOrigin[o]; len(runs) > 0 {
		return runs[len(runs)-1].lastID().N + 1
	}
	return 1
}
