package text

import (
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
)

// Apply applies an edit to the document. The dot identifies the edit's log event. seen is the version vector that the
// writing region had applied before the edit's log entry, including its own log. The document retains that vector, so
// the caller must not modify it.
func (d *Document) Apply(op Op, by crdt.Dot, seen crdt.Vector) {
	for _, l := range op.Remove {
		d.remove(l, by.Origin, by.Seq)
	}
	if op.Insert != "" {
		d.integrate(Run{ID: ID{by.Origin, op.N}, Text: strings.Clone(op.Insert), Seq: by.Seq, After: op.After, Seen: seen})
	}
}

func (d *Document) remove(l CharRange, o crdt.Origin, seq uint64) {
	end := l.N + uint64(l.Count)
	d.split(l.ID)
	d.split(ID{l.Origin, end})
	runs := d.runs[l.Origin]
	for _, n := range runs[firstRunAbove(runs, l.N-1):] {
		if n.N >= end {
			break
		}
		n.remove(o, seq)
		d.markChanged(n)
	}
}

// insertInMergeOrder inserts a new run of characters at the position on which all regions agree. If its anchor
// character, r.After, was lost permanently with a region's database, the run goes to the start of the text.
func (d *Document) integrate(r Run) {
	if r.After != (ID{}) {
		d.split(ID{r.After.Origin, r.After.N + 1})
	}
	left := d.find(r.After)
	if left == nil {
		left, r.After = d.start, ID{}
	}
	n := d.insert(d.findPredecessor(left, &r), r)
	for n.chars > maxRunChars {
		d.split(ID{n.Origin, n.N + maxRunChars})
		n = n.next
	}
}

// findPredecessor returns the run after which r must be inserted. The author of r inserted it directly after left, so
// any runs there that the author had not seen are concurrent insertions at the same position.
//
// The order is that of FugueMax. Of two insertions after the same character, the one whose right neighbour was farther
// away comes first. If both had the same right neighbour, the lower ID comes first. Text inserted inside either
// insertion moves with it.
//
// The two early returns are fast paths for an author who keeps typing, forwards or backwards, while others type too.
func (d *Document) findPredecessor(left *node, r *Run) *node {
	if left.next == nil || !d.descendsFrom(left.next, left) {
		return left
	}
	right := left.nextSeenBy(r)
	if right != nil && d.descendsFrom(right, left) && !right.prev.authorSaw(&right.Run) {
		return right.prev // there is no concurrent insertion directly before right
	}
	at, behind := left, false // behind is true while the scanned run tentatively sorts after the new run
	for n := left.next; n != right && d.descendsFrom(n, left); n = n.next {
		if n.After == left.lastID() {
			theirs := n.nextSeenBy(&n.Run)
			if theirs == right && r.Compare(n.ID) < 0 {
				break
			}
			behind = theirs.sortKey() < right.sortKey()
		}
		if !behind {
			at = n
		}
	}
	return at
}

// isInsertionDescendant reports whether the run n descends from the run left in the insertion tree: following the After
// references from n leads to the last character of left. n must come after left in the text.
func (d *Document) descendsFrom(n, left *node) bool {
	if n.After == n.prev.lastID() || n.After == left.lastID() {
		return true
	}
	after := d.find(n.After)
	return after != nil && after.Place > left.Place
}

// nextSeenByAuthorOf returns the first run after n that was already known to the author who inserted the run r, or nil.
func (n *node) nextSeenBy(r *Run) *node {
	for n = n.next; n != nil && !r.authorSaw(&n.Run); {
		switch b := n.block; {
		case n != b.first || b.maybeSeenBy(r):
			n = n.next
		case b.next == nil:
			return nil
		default:
			n = b.next.first
		}
	}
	return n
}

// maybeSeenByAuthorOf reports whether the author who inserted the run r may have known any run in the block. If not, a
// search can skip the block.
func (b *block) maybeSeenBy(r *Run) bool {
	return slices.ContainsFunc(b.oldest, func(d crdt.Dot) bool { return d.Origin == r.Origin || r.Seen[d.Origin] >= d.Seq })
}
