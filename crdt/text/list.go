package text

import (
	"iter"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/pangea-db/pangea/crdt"
)

// maxBlockRuns is the maximum number of runs in a block. It is about the square root of the number of runs in a long
// text.
const maxBlockRuns = 256

// runNode is an element of the document's doubly linked list. It holds one run of consecutive characters.
type runNode struct {
	Run
	charCount  int // the number of characters in Text
	prev, next *runNode
	block      *runBlock // nil after the run was dropped from the list
	dirty      bool      // true if the run was modified since the last call of Document.Changes
}

// runBlock summarizes a range of adjacent runs, so that edits and garbage collection can skip the whole range.
type runBlock struct {
	first                  *runNode
	runCount               int
	visibleChars           int         // the number of characters that are not removed
	textBytes              int         // the size of all characters, including removed ones
	lastChangeByOrigin     crdt.Vector // a vector that covers every insertion and removal in the block
	firstInsertionByOrigin []crdt.Dot  // for each origin, a lower bound on the sequence numbers of its insertions in this block
	garbageFree            bool        // true if the block contains no garbage; reset by every change
	cachedText             string      // the concatenated visible text of the block's runs, unless cachedTextStale is set
	cachedTextStale        bool
	prev, next             *runBlock
}

func newNode(r Run) *runNode { return &runNode{Run: r, charCount: utf8.RuneCountInString(r.Text)} }

// lastID returns the ID of the run's last character.
func (n *runNode) lastID() ID { return ID{n.Origin, n.N + uint64(max(n.charCount, 1)) - 1} }

// linkAfter inserts n into the list after prev.
func (n *runNode) linkAfter(prev *runNode) {
	n.prev, n.next = prev, prev.next
	prev.next = n
	if n.next != nil {
		n.next.prev = n
	}
	b := prev.block
	b.addRun(n)
	if b.runCount > maxBlockRuns {
		b.splitInHalf()
	}
}

// unlink removes n from the list. n must not be the first node.
func (n *runNode) unlink() {
	b := n.block
	n.prev.next = n.next
	if n.next != nil {
		n.next.prev = n.prev
	}
	if !n.isRemoved() {
		b.visibleChars -= n.charCount
	}
	b.textBytes -= len(n.Text)
	n.block, b.cachedTextStale = nil, true
	if b.runCount--; b.runCount == 0 {
		b.unlink()
	} else if b.first == n {
		b.first = n.next
	}
}

// markRemoved marks the run as deleted by the log entry with the given origin and sequence number. Only the first
// deletion from each origin is kept.
func (n *runNode) markRemoved(o crdt.Origin, seq uint64) {
	if n.Removed[o] > 0 {
		return
	}
	if !n.isRemoved() {
		n.block.visibleChars -= n.charCount
	}
	n.Removed = n.Removed.Clone()
	n.Removed[o] = seq
	if n.Seen == nil {
		n.Seen = crdt.Vector{} // a non-nil Seen marks the run for garbage collection
	}
	n.block.recordChange(o, seq)
}

// setText replaces the text of n, and updates the counts of its block.
func (n *runNode) setText(text string, chars int) {
	if !n.isRemoved() {
		n.block.visibleChars += chars - n.charCount
	}
	n.block.textBytes += len(text) - len(n.Text)
	n.Text, n.charCount, n.block.cachedTextStale = text, chars, true
}

// splitText splits n.Text after k characters. The parts are copies, so that they do not keep a long string alive.
func (n *runNode) splitText(k int) (head, tail string) {
	at := k
	if len(n.Text) != n.charCount { // the text contains multi-byte characters
		for at = 0; k > 0; k-- {
			_, size := utf8.DecodeRuneInString(n.Text[at:])
			at += size
		}
	}
	return strings.Clone(n.Text[:at]), strings.Clone(n.Text[at:])
}

// recordChange notes that the given log entry changed a run in the block, and invalidates the block's cached text.
func (b *runBlock) recordChange(o crdt.Origin, seq uint64) {
	b.lastChangeByOrigin[o], b.garbageFree, b.cachedTextStale = max(b.lastChangeByOrigin[o], seq), false, true
}

// addRun makes the run a member of the block, and updates the block's counts and version bounds.
func (b *runBlock) addRun(n *runNode) {
	n.block = b
	b.runCount++
	b.textBytes += len(n.Text)
	if !n.isRemoved() {
		b.visibleChars += n.charCount
	}
	if i := slices.IndexFunc(b.firstInsertionByOrigin, func(d crdt.Dot) bool { return d.Origin == n.Origin }); i < 0 {
		b.firstInsertionByOrigin = append(b.firstInsertionByOrigin, crdt.Dot{Origin: n.Origin, Seq: n.Seq})
	} else {
		b.firstInsertionByOrigin[i].Seq = min(b.firstInsertionByOrigin[i].Seq, n.Seq)
	}
	b.recordChange(n.Origin, n.Seq)
	for o, seq := range n.Removed {
		b.recordChange(o, seq)
	}
}

// rebuild resets b to summarize the given number of runs, starting at first.
func (b *runBlock) rebuild(first *runNode, runs int) {
	*b = runBlock{first: first, lastChangeByOrigin: crdt.Vector{}, prev: b.prev, next: b.next}
	for n := first; b.runCount < runs; n = n.next {
		b.addRun(n)
	}
}

// splitInHalf moves the second half of b's runs to a new block.
func (b *runBlock) splitInHalf() {
	rest := &runBlock{prev: b, next: b.next}
	if b.next != nil {
		b.next.prev = rest
	}
	b.next = rest
	middle, runs := b.first, b.runCount
	for range runs / 2 {
		middle = middle.next
	}
	b.rebuild(b.first, runs/2)
	rest.rebuild(middle, runs-runs/2)
}

// mergeIntoPrev merges b into the preceding block if both are small.
func (b *runBlock) mergeIntoPrev() {
	p := b.prev
	if p == nil || b.runCount == 0 || p.runCount+b.runCount > maxBlockRuns/2 {
		return
	}
	settled := p.garbageFree && b.garbageFree
	p.rebuild(p.first, p.runCount+b.runCount)
	p.garbageFree = settled
	b.unlink()
}

func (b *runBlock) unlink() {
	b.prev.next = b.next
	if b.next != nil {
		b.next.prev = b.prev
	}
}

// allRuns yields b's runs in order.
func (b *runBlock) allRuns() iter.Seq[*runNode] {
	return func(yield func(*runNode) bool) {
		n := b.first
		for range b.runCount {
			if !yield(n) {
				return
			}
			n = n.next
		}
	}
}

// visibleText returns the concatenated text of the runs in b that are not removed.
func (b *runBlock) visibleText() string {
	if !b.cachedTextStale {
		return b.cachedText
	}
	var text strings.Builder
	text.Grow(b.visibleChars)
	for n := range b.allRuns() {
		if !n.isRemoved() {
			text.WriteString(n.Text)
		}
	}
	b.cachedText, b.cachedTextStale = text.String(), false
	return b.cachedText
}

// lenAtVersion returns the number of the block's characters that are visible at the given version. The version must not
// predate the last garbage collection.
func (b *runBlock) lenAtVersion(version crdt.Vector) int {
	if b.garbageFree || version.Covers(b.lastChangeByOrigin) {
		return b.visibleChars
	}
	chars := 0
	for n := range b.allRuns() {
		if n.isVisibleAtVersion(version) {
			chars += n.charCount
		}
	}
	return chars
}
