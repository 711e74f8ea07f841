package text

import (
	"cmp"
	"iter"
	"slices"
	"sort"
	"strings"

	"github.com/pangea-db/pangea/crdt"
)

// maxRunChars is the maximum number of characters in a run, which is stored as one database row. An edit inside a run
// rewrites the whole row, so rows must stay small.
const maxRunChars = 1000

// Document is a text in memory. It is not safe for concurrent use. It has no rows until the first insertion.
type Document struct {
	start          *node
	runs           map[crdt.Origin][]*node // the character runs that each origin inserted, sorted by character ID
	lastStable     crdt.Vector             // the version vector up to which Collect was last asked to discard tombstones
	collectPending bool                    // true if Collect may have work left; always true for a newly loaded document

	// dirtyRuns and deletedRows are the database rows to write and to delete. Changes returns and resets them.
	changed     []*node
	deletedRows []ID
	dropped     []*node // garbage-collected runs that have left the linked list but are still in runsByOrigin
	edits       uint64
	uncollected uint64 // the number of changes since Collect last finished
}

// New builds a document from runs, which may be in any order. Without runs it returns an empty document.
func New(runs []Run) *Document {
	nodes := make([]*node, len(runs))
	for i, r := range runs {
		nodes[i] = newNode(r)
	}
	slices.SortFunc(nodes, func(a, b *node) int { return cmp.Compare(a.Place, b.Place) })
	if len(nodes) == 0 {
		nodes = append(nodes, newNode(Run{}))
	}
	d := &Document{start: nodes[0], runs: map[crdt.Origin][]*node{}, collectPending: true}
	new(block).rebuild(d.start, 1)
	for i, n := range nodes[1:] {
		n.linkAfter(nodes[i])
		d.runs[n.Origin] = append(d.runs[n.Origin], n)
	}
	for _, runs := range d.runs {
		slices.SortFunc(runs, func(a, b *node) int { return a.Compare(b.ID) })
	}
	for b := d.start.block; b != nil; b = b.next {
		b.collected = d.isCollected(b)
	}
	return d
}

// String returns the text.
func (d *Document) String() string {
	var b strings.Builder
	b.Grow(d.Len())
	for block := d.start.block; block != nil; block = block.next {
		b.WriteString(block.visibleText())
	}
	return b.String()
}

// Len returns the number of characters in the text.
func (d *Document) Len() (chars int) {
	for b := d.start.block; b != nil; b = b.next {
		chars += b.chars
	}
	return chars
}

// LenAt returns the number of characters that the text had at the given version.
func (d *Document) LenAt(seen crdt.Vector) (chars int) {
	for b := d.start.block; b != nil; b = b.next {
		chars += b.lenAt(seen)
	}
	return chars
}

// Size returns the approximate memory use of the document in bytes, including the result of String.
func (d *Document) Size() (bytes int) {
	const run, copies = 200, 3 // bytes of overhead per run; copies of each character (in its run, its block's cache, and the result of String)
	for b := d.start.block; b != nil; b = b.next {
		bytes += run*b.runCount + copies*b.bytes
	}
	return bytes
}

// Runs yields all runs in text order, including removed runs.
func (d *Document) Runs() iter.Seq[Run] {
	return func(yield func(Run) bool) {
		for n := d.start; n != nil && yield(n.Run); {
			n = n.next
		}
	}
}

// find returns the run that contains the character id, or nil.
func (d *Document) find(id ID) *node {
	if id == (ID{}) {
		return d.start
	}
	runs := d.runs[id.Origin]
	if i := firstRunAbove(runs, id.N); i > 0 && id.N <= runs[i-1].lastID().N {
		return runs[i-1]
	}
	return nil
}

// firstRunAbove returns the index of the first run whose first character number is greater than n.
func firstRunAbove(runs []*node, n uint64) int {
	return sort.Search(len(runs), func(i int) bool { return runs[i].N > n })
}

// insert links the run r into the list after prev, and assigns its sort key.
func (d *Document) insert(prev *node, r Run) *node {
	r.Place = d.allocateSortKey(prev)
	if len(d.runs) == 0 {
		d.markChanged(d.start) // the first insertion also stores the sentinel row that marks the start of the text
	}
	n := newNode(r)
	n.linkAfter(prev)
	d.runs[n.Origin] = slices.Insert(d.runs[n.Origin], firstRunAbove(d.runs[n.Origin], n.N), n)
	d.markChanged(n)
	return n
}

// split splits the run that contains the character id, if there is one, so that a run begins at id.
func (d *Document) split(id ID) {
	n := d.find(id)
	if n == nil || n.N == id.N {
		return
	}
	rest, k := n.Run, int(id.N-n.N)
	rest.ID = id
	if !d.isStable(n) {
		rest.After = ID{id.Origin, id.N - 1}
	}
	head, tail := n.splitText(k)
	n.setText(head, k)
	rest.Text = tail
	d.markChanged(n)
	d.insert(n, rest)
}

func (d *Document) markChanged(n *node) {
	d.edits, d.uncollected = d.edits+1, d.uncollected+1
	if !n.changed {
		n.changed, d.changed = true, append(d.changed, n)
	}
}

// Changes returns the rows to delete and the rows to write since the previous call. The caller must delete before it
// writes.
func (d *Document) Changes() (gone []ID, changed []Run) {
	for _, n := range d.changed {
		if n.block != nil {
			changed = append(changed, n.Run)
		}
		n.changed = false
	}
	gone, d.deletedRows, d.changed = d.deletedRows, nil, nil
	return gone, changed
}

// Edits returns a counter that increases with every change to the document.
func (d *Document) Edits() uint64 { return d.edits }

// Uncollected returns the approximate number of changes to the document since its last complete garbage collection.
func (d *Document) Uncollected() uint64 { return d.uncollected }
