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

// Document is a collaboratively edited text in memory. It is not safe for concurrent use.
type Document struct {
	startSentinel    *runNode
	runsByOrigin     map[crdt.Origin][]*runNode // the character runs that each origin inserted, sorted by character ID
	lastStableVector crdt.Vector                // the version vector up to which Collect was last asked to discard tombstones
	gcPending        bool                       // true if Collect may have work left; always true for a newly loaded document

	// dirtyRuns and deletedRows are the database rows to write and to delete. Changes returns and resets them.
	dirtyRuns      []*runNode
	deletedRows    []ID
	unlinkedRuns   []*runNode // garbage-collected runs that have left the linked list but are still in runsByOrigin
	changeCount    uint64
	changesSinceGC uint64 // the number of changes since Collect last finished
}

// New builds a document from runs, which may be in any order. Without runs it returns an empty document.
func New(runs []Run) *Document {
	nodes := make([]*runNode, len(runs))
	for i, r := range runs {
		nodes[i] = newNode(r)
	}
	slices.SortFunc(nodes, func(a, b *runNode) int { return cmp.Compare(a.Place, b.Place) })
	if len(nodes) == 0 {
		nodes = append(nodes, newNode(Run{}))
	}
	d := &Document{startSentinel: nodes[0], runsByOrigin: map[crdt.Origin][]*runNode{}, gcPending: true}
	new(runBlock).rebuild(d.startSentinel, 1)
	for i, n := range nodes[1:] {
		n.linkAfter(nodes[i])
		d.runsByOrigin[n.Origin] = append(d.runsByOrigin[n.Origin], n)
	}
	for _, runs := range d.runsByOrigin {
		slices.SortFunc(runs, func(a, b *runNode) int { return a.Compare(b.ID) })
	}
	for b := d.startSentinel.block; b != nil; b = b.next {
		b.garbageFree = d.isFreeOfGarbage(b)
	}
	return d
}

// String returns the text.
func (d *Document) String() string {
	var b strings.Builder
	b.Grow(d.Len())
	for block := d.startSentinel.block; block != nil; block = block.next {
		b.WriteString(block.visibleText())
	}
	return b.String()
}

// Len returns the number of characters in the text.
func (d *Document) Len() (chars int) {
	for b := d.startSentinel.block; b != nil; b = b.next {
		chars += b.visibleChars
	}
	return chars
}

// LenAt returns the number of characters that the text had at the given version.
func (d *Document) LenAt(version crdt.Vector) (chars int) {
	for b := d.startSentinel.block; b != nil; b = b.next {
		chars += b.lenAtVersion(version)
	}
	return chars
}

// Size returns the approximate memory use of the document in bytes, including the result of String.
func (d *Document) Size() (bytes int) {
	const run, copies = 200, 3 // bytes of overhead per run, and in-memory copies of each character
	for b := d.startSentinel.block; b != nil; b = b.next {
		bytes += run*b.runCount + copies*b.textBytes
	}
	return bytes
}

// Runs yields all runs in text order, including removed runs.
func (d *Document) Runs() iter.Seq[Run] {
	return func(yield func(Run) bool) {
		for n := d.startSentinel; n != nil && yield(n.Run); {
			n = n.next
		}
	}
}

// findRun returns the run that contains the character id, or nil.
func (d *Document) findRun(id ID) *runNode {
	if id == (ID{}) {
		return d.startSentinel
	}
	runs := d.runsByOrigin[id.Origin]
	if i := firstRunAfterChar(runs, id.N); i > 0 && id.N <= runs[i-1].lastID().N {
		return runs[i-1]
	}
	return nil
}

// firstRunAfterChar returns the index of the first run whose first character number is greater than n.
func firstRunAfterChar(runs []*runNode, n uint64) int {
	return sort.Search(len(runs), func(i int) bool { return runs[i].N > n })
}

// insert links the run r into the list after prev, and assigns its sort key.
func (d *Document) insert(prev *runNode, r Run) *runNode {
	r.Place = d.allocateSortKey(prev)
	if len(d.runsByOrigin) == 0 {
		d.markChanged(d.startSentinel) // the first insertion also stores the sentinel row that marks the start of the text
	}
	n := newNode(r)
	n.linkAfter(prev)
	d.runsByOrigin[n.Origin] = slices.Insert(d.runsByOrigin[n.Origin], firstRunAfterChar(d.runsByOrigin[n.Origin], n.N), n)
	d.markChanged(n)
	return n
}

// splitRunAt splits the run that contains the character id, if there is one, so that a run begins at id.
func (d *Document) splitRunAt(id ID) {
	n := d.findRun(id)
	if n == nil || n.N == id.N {
		return
	}
	rest, k := n.Run, int(id.N-n.N)
	rest.ID = id
	if !d.isInsertedInAllRegions(n) {
		rest.After = ID{id.Origin, id.N - 1}
	}
	head, tail := n.splitText(k)
	n.setText(head, k)
	rest.Text = tail
	d.markChanged(n)
	d.insert(n, rest)
}

func (d *Document) markChanged(n *runNode) {
	d.changeCount, d.changesSinceGC = d.changeCount+1, d.changesSinceGC+1
	if !n.dirty {
		n.dirty, d.dirtyRuns = true, append(d.dirtyRuns, n)
	}
}

// Changes returns the rows to delete and the rows to write since the previous call. The caller must delete before it
// writes.
func (d *Document) Changes() (deleted []ID, changed []Run) {
	for _, n := range d.dirtyRuns {
		if n.block != nil {
			changed = append(changed, n.Run)
		}
		n.dirty = false
	}
	deleted, d.deletedRows, d.dirtyRuns = d.deletedRows, nil, nil
	return deleted, changed
}

// Edits returns a counter that increases with every change to the document.
func (d *Document) Edits() uint64 { return d.changeCount }

// Uncollected returns the approximate number of changes to the document since its last complete garbage collection.
func (d *Document) Uncollected() uint64 { return d.changesSinceGC }
