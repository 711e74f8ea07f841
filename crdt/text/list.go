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
type node struct {
	Run
	chars      int // the number of characters in Text
	prev, next *node
	block      *block // nil after the run was dropped from the list
	changed    bool   // true if the run was modified since the last call of Document.Changes
}

// block summarizes a range of adjacent runs, so that edits and garbage collection can skip the whole range.
type block struct {
	first      *node
	runCount   int
	chars      int         // the number of characters that are not removed
	bytes      int         // the size of all characters, including removed ones
	newest     crdt.Vector // a vector that covers every insertion and removal in the block
	oldest     []crdt.Dot  // for each origin, a lower bound on the sequence numbers of its insertions in this block
	collected  bool        // true if the block contains no garbage; reset by every change
	text       string      // the concatenated visible text of the block's runs, unless cachedTextStale is set
	changed    bool
	prev, next *block
}

func newNode(r Run) *node { return &node{Run: r, chars: utf8.RuneCountInString(r.Text)} }

// lastID returns the ID of the run's last character.
func (n *node) lastID() ID { return ID{n.Origin, n.N + uint64(max(n.chars, 1)) - 1} }

// linkAfter inserts n into the list after prev.
func (n *node) linkAfter(prev *node) {
	n.prev, n.next = prev, prev.next
	prev.next = n
	if n.next != nil {
		n.next.prev = n
	}
	b := prev.block
	b.add(n)
	if b.runCount > maxBlockRuns {
		b.splitInHalf()
	}
}

// unlink removes n from the list. n must not be the first node.
func (n *node) unlink() {
	b := n.block
	n.prev.next = n.next
	if n.next != nil {
		n.next.prev = n.prev
	}
	if !n.removed() {
		b.chars -= n.chars
	}
	b.bytes -= len(n.Text)
	n.block, b.changed = nil, true
	if b.runCount--; b.runCount == 0 {
		b.unlink()
	} else if b.first == n {
		b.first = n.next
	}
}

// markRemoved marks the run as deleted by the log entry with the given origin and sequence number. Only the first
// deletion from each origin is kept.
func (n *node) remove(o crdt.Origin, seq uint64) {
	if n.Removed[o] > 0 {
		return
	}
	if !n.removed() {
		n.block.chars -= n.chars
	}
	n.Removed = n.Removed.Clone()
	n.Removed[o] = seq
	if n.Seen == nil {
		n.Seen = crdt.Vector{} // a non-nil Seen marks the run for garbage collection
	}
	n.block.recordChange(o, seq)
}

// setText replaces the text of n, and updates the counts of its block.
func (n *node) setText(text string, chars int) {
	if !n.removed() {
		n.block.chars += chars - n.chars
	}
	n.block.bytes += len(text) - len(n.Text)
	n.Text, n.chars, n.block.changed = text, chars, true
}

// splitText splits n.Text after k characters. The parts are copies, so that they do not keep a long string alive.
func (n *node) splitText(k int) (head, tail string) {
	at := k
	if len(n.Text) != n.chars { // the text contains multi-byte characters
		for at = 0; k > 0; k-- {
			_, size := utf8.DecodeRuneInString(n.Text[at:])
			at += size
		}
	}
	return strings.Clone(n.Text[:at]), strings.Clone(n.Text[at:])
}

// recordChange notes that the given log entry changed a run in the block, and invalidates the block's cached text.
func (b *block) recordChange(o crdt.Origin, seq uint64) {
	b.newest[o], b.collected, b.changed = max(b.newest[o], seq), false, true
}

// add makes the run a member of the block, and updates the block's counts and version bounds.
func (b *block) add(n *node) {
	n.block = b
	b.runCount++
	b.bytes += len(n.Text)
	if !n.removed() {
		b.chars += n.chars
	}
	if i := slices.IndexFunc(b.oldest, func(d crdt.Dot) bool { return d.Origin == n.Origin }); i < 0 {
		b.oldest = append(b.oldest, crdt.Dot{Origin: n.Origin, Seq: n.Seq})
	} else {
		b.oldest[i].Seq = min(b.oldest[i].Seq, n.Seq)
	}
	b.recordChange(n.Origin, n.Seq)
	for o, seq := range n.Removed {
		b.recordChange(o, seq)
	}
}

// rebuild resets b to summarize the given number of runs, starting at first.
func (b *block) rebuild(first *node, runs int) {
	*b = block{first: first, newest: crdt.Vector{}, prev: b.prev, next: b.next}
	for n := first; b.runCount < runs; n = n.next {
		b.add(n)
	}
}

// splitInHalf moves the second half of b's runs to a new block.
func (b *block) splitInHalf() {
	rest := &block{prev: b, next: b.next}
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
func (b *block) mergeIntoPrev() {
	p := b.prev
	if p == nil || b.runCount == 0 || p.runCount+b.runCount > maxBlockRuns/2 {
		return
	}
	settled := p.collected && b.collected
	p.rebuild(p.first, p.runCount+b.runCount)
	p.collected = settled
	b.unlink()
}

func (b *block) unlink() {
	b.prev.next = b.next
	if b.next != nil {
		b.next.prev = b.prev
	}
}

// all yields b's runs in order.
func (b *block) all() iter.Seq[*node] {
	return func(yield func(*node) bool) {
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
func (b *block) visibleText() string {
	if !b.changed {
		return b.text
	}
	var text strings.Builder
	text.Grow(b.chars)
	for n := range b.all() {
		if !n.removed() {
			text.WriteString(n.Text)
		}
	}
	b.text, b.changed = text.String(), false
	return b.text
}

// lenAtVersion returns the number of the block's characters that are visible at the given version. That version must
// include all changes whose history was garbage-collected.
func (b *block) lenAt(seen crdt.Vector) int {
	if b.collected || seen.Covers(b.newest) {
		return b.chars
	}
	chars := 0
	for n := range b.all() {
		if n.visible(seen) {
			chars += n.chars
		}
	}
	return chars
}
