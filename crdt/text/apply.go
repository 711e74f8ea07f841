package text

import (
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
)

// Apply applies an edit that was logged at the given dot. deps is the version vector that the writing region had
// applied, including its own log. The caller must not modify deps afterwards.
func (d *Document) Apply(op Op, by crdt.Dot, deps crdt.Vector) {
	for _, l := range op.Remove {
		d.removeRange(l, by.Origin, by.Seq)
	}
	if op.Insert != "" {
		d.insertInMergeOrder(Run{ID: ID{by.Origin, op.N}, Text: strings.Clone(op.Insert), Seq: by.Seq, After: op.After, Seen: deps})
	}
}

func (d *Document) removeRange(l CharRange, o crdt.Origin, seq uint64) {
	end := l.N + uint64(l.Count)
	d.splitRunAt(l.ID)
	d.splitRunAt(ID{l.Origin, end})
	runs := d.runsByOrigin[l.Origin]
	for _, n := range runs[firstRunAfterChar(runs, l.N-1):] {
		if n.N >= end {
			break
		}
		n.markRemoved(o, seq)
		d.markChanged(n)
	}
}

// insertInMergeOrder inserts a new run of characters at the position on which all regions agree. If its anchor
// character, r.After, was lost permanently with a region's database, the run goes to the start of the text.
func (d *Document) insertInMergeOrder(r Run) {
	if r.After != (ID{}) {
		d.splitRunAt(ID{r.After.Origin, r.After.N + 1})
	}
	left := d.findRun(r.After)
	if left == nil {
		left, r.After = d.startSentinel, ID{}
	}
	n := d.insert(d.findPredecessor(left, &r), r)
	for n.charCount > maxRunChars {
		d.splitRunAt(ID{n.Origin, n.N + maxRunChars})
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
func (d *Document) findPredecessor(left *runNode, r *Run) *runNode {
	if left.next == nil || !d.isDescendantInInsertionTree(left.next, left) {
		return left
	}
	right := left.nextRunKnownToAuthorOf(r)
	if right != nil && d.isDescendantInInsertionTree(right, left) && !right.prev.causallyFollows(&right.Run) {
		return right.prev // fast path: insert directly before the right neighbour, where no concurrent insertion competes
	}
	at, sortsAfterNewRun := left, false
	for n := left.next; n != right && d.isDescendantInInsertionTree(n, left); n = n.next {
		if n.After == left.lastID() {
			theirs := n.nextRunKnownToAuthorOf(&n.Run)
			if theirs == right && r.Compare(n.ID) < 0 {
				break
			}
			sortsAfterNewRun = theirs.sortKey() < right.sortKey()
		}
		if !sortsAfterNewRun {
			at = n
		}
	}
	return at
}

// isDescendantInInsertionTree reports whether the run n is a descendant of the earlier run left. In the insertion tree, a
// run's parent is the character after which it was typed.
func (d *Document) isDescendantInInsertionTree(n, left *runNode) bool {
	if n.After == n.prev.lastID() || n.After == left.lastID() {
		return true
	}
	after := d.findRun(n.After)
	return after != nil && after.Place > left.Place
}

// nextRunKnownToAuthorOf returns the first run after n whose insertion causally precedes that of r, or nil.
func (n *runNode) nextRunKnownToAuthorOf(r *Run) *runNode {
	for n = n.next; n != nil && !r.causallyFollows(&n.Run); {
		switch b := n.block; {
		case n != b.first || b.mayHaveRunKnownToAuthorOf(r):
			n = n.next
		case b.next == nil:
			return nil
		default:
			n = b.next.first
		}
	}
	return n
}

// mayHaveRunKnownToAuthorOf reports whether any run in the block may causally precede the run r.
func (b *runBlock) mayHaveRunKnownToAuthorOf(r *Run) bool {
	return slices.ContainsFunc(b.firstInsertionByOrigin, func(d crdt.Dot) bool { return d.Origin == r.Origin || r.Seen[d.Origin] >= d.Seq })
}
