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
const maxBlock = 256

// node is a run in the list of all runs.
type node struct {
	Run
	letters    int // the number of characters in Text
	prev, next *node
	block      *block // nil after the run was dropped from the list
	changed    bool   // true if the run was modified since the last call of Document.Changes
}

// block summarizes a range of adjacent runs, so that edits and garbage collection can skip the whole range.
type block struct {
	first      *node
	runs       int
	letters    int         // the number of characters that are not removed
	bytes      int         // the size of all characters, including removed ones
	newest     crdt.Vector // a vector that covers every insertion and removal in the block
	oldest     []crdt.Dot  // for each log, a lower bound on the entries that inserted the block's runs
	settled    bool        // true if the block contains no garbage; reset by every change
	text       string      // the cached text of the block's runs; stale if changed is true
	changed    bool
	prev, next *block
}

func newNode(r Run) *node { return &node{Run: r, letters: utf8.RuneCountInString(r.Text)} }

// lastID returns the ID of the run's last character.
func (n *node) last() ID { return ID{n.Origin, n.N + uint64(max(n.letters, 1)) - 1} }

// linkAfter inserts n into the list after prev.
func (n *node) put(prev *node) {
	n.prev, n.next = prev, prev.next
	prev.next = n
	if n.next != nil {
		n.next.prev = n
	}
	b := prev.block
	b.add(n)
	if b.runs > maxBlock {
		b.halve()
	}
}

// unlink removes n from the list. n must not be the first node.
func (n *node) drop() {
	b := n.block
	n.prev.next = n.next
	if n.next != nil {
		n.next.prev = n.prev
	}
	if !n.removed() {
		b.letters -= n.letters
	}
	b.bytes -= len(n.Text)
	n.block, b.changed = nil, true
	if b.runs--; b.runs == 0 {
		b.unlink()
	} else if b.first == n {
		b.first = n.next
	}
}

// remove records that entry seq of log o removed n. Only the first removal from each log is kept.
func (n *node) remove(o crdt.Origin, seq uint64) {
	if n.Removed[o] > 0 {
		return
	}
	if !n.removed() {
		n.block.letters -= n.letters
	}
	n.Removed = n.Removed.Clone()
	n.Removed[o] = seq
	if n.Seen == nil {
		n.Seen = crdt.Vector{} // a non-nil Seen marks the run for garbage collection
	}
	n.block.note(o, seq)
}

// setText replaces the text of n, and updates the counts of its block.
func (n *node) resize(text string, letters int) {
	if !n.removed() {
		n.block.letters += letters - n.letters
	}
	n.block.bytes += len(text) - len(n.Text)
	n.Text, n.letters, n.block.changed = text, letters, true
}

// splitText splits n.Text after k characters. The parts are copies, so that they do not keep a long string alive.
func (n *node) cut(k int) (head, tail string) {
	at := k
	if len(n.Text) != n.letters { // the text contains multi-byte characters
		for at = 0; k > 0; k-- {
			_, size := utf8.DecodeRuneInString(n.Text[at:])
			at += size
		}
	}
	return strings.Clone(n.Text[:at]), strings.Clone(n.Text[at:])
}

// recordChange records that entry seq of log o changed a run in b.
func (b *block) note(o crdt.Origin, seq uint64) {
	b.newest[o], b.settled, b.changed = max(b.newest[o], seq), false, true
}

// add assigns n to b, and updates the summary of b.
func (b *block) add(n *node) {
	n.block = b
	b.runs++
	b.bytes += len(n.Text)
	if !n.removed() {
		b.letters += n.letters
	}
	if i := slices.IndexFunc(b.oldest, func(d crdt.Dot) bool { return d.Origin == n.Origin }); i < 0 {
		b.oldest = append(b.oldest, crdt.Dot{Origin: n.Origin, Seq: n.Seq})
	} else {
		b.oldest[i].Seq = min(b.oldest[i].Seq, n.Seq)
	}
	b.note(n.Origin, n.Seq)
	for o, seq := range n.Removed {
		b.note(o, seq)
	}
}

// rebuild resets b to summarize the given number of runs, starting at first.
func (b *block) fill(first *node, runs int) {
	*b = block{first: first, newest: crdt.Vector{}, prev: b.prev, next: b.next}
	for n := first; b.runs < runs; n = n.next {
		b.add(n)
	}
}

// splitInHalf moves the second half of b's runs to a new block.
func (b *block) halve() {
	rest := &block{prev: b, next: b.next}
	if b.next != nil {
		b.next.prev = rest
	}
	b.next = rest
	middle, runs := b.first, b.runs
	for range runs / 2 {
		middle = middle.next
	}
	b.fill(b.first, runs/2)
	rest.fill(middle, runs-runs/2)
}

// mergeIntoPrev merges b into the preceding block if both are small.
func (b *block) merge() {
	p := b.prev
	if p == nil || b.runs == 0 || p.runs+b.runs > maxBlock/2 {
		return
	}
	settled := p.settled && b.settled
	p.fill(p.first, p.runs+b.runs)
	p.settled = settled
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
		for range b.runs {
			if !yield(n) {
				return
			}
			n = n.next
		}
	}
}

// visibleText returns the concatenated text of the runs in b that are not removed.
func (b *block) read() string {
	if !b.changed {
		return b.text
	}
	var text strings.Builder
	text.Grow(b.letters)
	for n := range b.all() {
		if !n.removed() {
			text.WriteString(n.Text)
		}
	}
	b.text, b.changed = text.String(), false
	return b.text
}

// lenAt returns the number of characters in b that are visible at the version seen. seen must cover all
// garbage-collected changes.
func (b *block) count(seen crdt.Vector) int {
	if b.settled || seen.Covers(b.newest) {
		return b.letters
	}
	letters := 0
	for n := range b.all() {
		if n.visible(seen) {
			letters += n.letters
		}
	}
	return letters
}
