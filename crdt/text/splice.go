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
	N      uint64 // the number assigned to the first character of Insert
	Insert string
}

// Splice returns the op for an edit in the log origin that deletes remove characters at the offset at, and puts insert
// there. at and remove count characters at the version seen, which d must have fully applied. Splice does not modify d.
func (d *Document) Splice(at, remove int, insert string, seen crdt.Vector, origin crdt.Origin) (Op, error) {
	if !seen.Covers(d.start.Seen) {
		return Op{}, ErrSeen
	}
	n, k := d.locate(at, seen)
	if n == nil || remove < 0 {
		return Op{}, ErrPlace
	}
	chars, ok := visibleRanges(n, k, remove, seen)
	if !ok {
		return Op{}, ErrPlace
	}
	op := Op{Remove: d.coalesceRanges(chars)}
	if insert != "" {
		op.After, op.N, op.Insert = insertionAnchor(n, k), d.nextCharNumber(origin), insert
	}
	return op, nil
}

// locate resolves the offset at in the version seen. The position is after the first k characters of the run n. n is
// nil if the offset is out of range.
func (d *Document) locate(at int, seen crdt.Vector) (n *node, k int) {
	if at < 0 {
		return nil, 0
	}
	b := d.start.block
	for b.next != nil {
		chars := b.lenAt(seen)
		if at <= chars {
			break
		}
		at, b = at-chars, b.next
	}
	for n = b.first; n != nil; n = n.next {
		if !n.visible(seen) {
			continue
		}
		if at <= n.chars {
			return n, at
		}
		at -= n.chars
	}
	return nil, 0
}

// visibleRanges returns the count characters that follow the first k characters of n at the version seen, and reports
// whether that many exist. The result includes characters that other authors have removed since, because the client's
// next version may include this edit but not theirs.
func visibleRanges(n *node, k, count int, seen crdt.Vector) (chars []CharRange, ok bool) {
	for ; count > 0 && n != nil; n, k = n.next, 0 {
		if !n.visible(seen) {
			continue
		}
		some := min(count, n.chars-k)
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

// coalesceRanges merges ranges from the same log if all characters numbered between them are already removed.
func (d *Document) coalesceRanges(chars []CharRange) []CharRange {
	if len(chars) < 2 {
		return chars
	}
	slices.SortFunc(chars, func(a, b CharRange) int { return a.Compare(b.ID) })
	few := chars[:1]
	for _, l := range chars[1:] {
		last := &few[len(few)-1]
		count := l.N - last.N + uint64(l.Count)
		if last.Origin == l.Origin && count <= maxRangeChars && d.allRemoved(l.Origin, last.N+uint64(last.Count), l.N) {
			last.Count = int(count)
		} else {
			few = append(few, l)
		}
	}
	return few
}

// allRemoved reports whether all characters of log o with numbers in [from, to) are removed.
func (d *Document) allRemoved(o crdt.Origin, from, to uint64) bool {
	runs := d.runs[o]
	for _, n := range runs[max(firstRunAbove(runs, from)-1, 0):] {
		if n.N >= to {
			break
		}
		if n.lastID().N >= from && !n.Run.removed() {
			return false
		}
	}
	return true
}

// Removes returns the number of characters by which op would shorten the text. Characters that are already removed do
// not count.
func (d *Document) Removes(op Op) (chars int) {
	for _, l := range op.Remove {
		end, runs := l.N+uint64(l.Count), d.runs[l.Origin]
		for _, n := range runs[max(firstRunAbove(runs, l.N)-1, 0):] {
			if n.N >= end {
				break
			}
			if !n.removed() && n.lastID().N >= l.N {
				chars += int(min(end, n.lastID().N+1) - max(l.N, n.N))
			}
		}
	}
	return chars
}

// insertionAnchor returns the last currently visible character at or before the k-th character of n. All other regions
// still store that character, because none is collected before every region has applied its removal.
func insertionAnchor(n *node, k int) ID {
	for n.removed() {
		n = n.prev
		k = n.chars
	}
	return ID{n.Origin, n.N + uint64(max(k, 1)) - 1}
}

// nextCharNumber returns the number for the next character that log o inserts. Collect keeps each log's last character
// for this purpose.
func (d *Document) nextCharNumber(o crdt.Origin) uint64 {
	if runs := d.runs[o]; len(runs) > 0 {
		return runs[len(runs)-1].lastID().N + 1
	}
	return 1
}
