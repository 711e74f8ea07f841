package audit

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/workload"
)

// cell is the smallest unit of data that is checked: a counter, a profile, one tag of a set, one field of prefs, or one
// word of a text.
type cell struct {
	cellID
	writes []*write // ordered by start time
	logs   map[crdt.Origin][]*write
	sums   []counterTotals // for counters: sums[i] is the total of writes[:i]
}

// cellID identifies a cell, or a whole record if member is empty.
type cellID struct {
	class       workload.Class
	key, member string
}

func (p cellID) compare(q cellID) int {
	return cmp.Or(cmp.Compare(p.class, q.class), cmp.Compare(p.key, q.key), cmp.Compare(p.member, q.member))
}

func (p cellID) String() string {
	if p.member == "" {
		return fmt.Sprintf("%v %s", p.class, p.key)
	}
	return fmt.Sprintf("%v %s, %s", p.class, p.key, p.member)
}

// write is a write to one cell that may have taken effect: it was acknowledged, or its outcome is unknown.
type write struct {
	*operation
	maybeDeleted   bool          // whether a deletion may have removed the write, which then counts as of unknown outcome
	sets           bool          // whether the write sets the cell rather than removes it
	observedTarget bool          // whether the write is known to have observed what it removes, regardless of its vector
	value          string        // the value written to a register
	delta          int64         // the amount added to a counter
	runningTotal   counterTotals // the total of the acknowledged writes in the same log, up to and including this write
}

func (w *write) ok() bool             { return w.operation.ok() && !w.maybeDeleted }
func (w *write) outcomeUnknown() bool { return w.operation.outcomeUnknown() || w.maybeDeleted }

// cells indexes all cells that the history wrote.
type cells struct {
	byID      map[cellID]*cell
	members   map[cellID][]*cell          // the cells of each record
	deletable map[cellID]*deletableRecord // the records that are deleted or expire during the history
}

// newCells groups the writes in ops by cell. The parameter skew is State.Skew.
func newCells(ops []*operation, skew time.Duration) *cells {
	all := &cells{byID: map[cellID]*cell{}, members: map[cellID][]*cell{}, deletable: newDeletableRecords(ops, skew)}
	for _, o := range ops {
		if o.mayHaveWritten() && o.Class != workload.Handle && o.Kind != workload.Delete {
			rulesOf(o.Class).split(all, o)
		}
	}
	for _, c := range all.byID {
		c.index()
	}
	return all
}

func (all *cells) cellFor(o *operation, member string) *cell {
	at := cellID{o.Class, o.Key, member}
	if all.byID[at] == nil {
		c := &cell{cellID: at, logs: map[crdt.Origin][]*write{}}
		all.byID[at] = c
		key := cellID{o.Class, o.Key, ""}
		all.members[key] = append(all.members[key], c)
	}
	return all.byID[at]
}

func (c *cell) append(w *write) { c.writes = append(c.writes, w) }

// afterDeletions returns a copy of the cell without the writes that are deleted in scenario f.
func (c *cell) afterDeletions(f deletionScenario) *cell {
	left := &cell{cellID: c.cellID, logs: map[crdt.Origin][]*write{}}
	for _, w := range c.writes {
		if is := f(w.operation); is != writeDeleted {
			kept := *w
			kept.maybeDeleted = is == writeUncertain || w.delayed
			left.append(&kept)
		}
	}
	left.index()
	return left
}

// index groups the acknowledged writes by log and computes their running totals.
func (c *cell) index() {
	c.sums = make([]counterTotals, 1, len(c.writes)+1)
	for _, w := range c.writes {
		c.sums = append(c.sums, c.sums[len(c.sums)-1].plus(w.delta))
		if w.ok() {
			c.logs[w.logHead.origin] = append(c.logs[w.logHead.origin], w)
		}
	}
	for _, log := range c.logs {
		slices.SortStableFunc(log, func(a, b *write) int { return int(a.logHead.seq) - int(b.logHead.seq) })
		var total counterTotals
		for _, w := range log {
			total = total.plus(w.delta)
			w.runningTotal = total
		}
	}
}

// latest returns the last acknowledged write in log origin that satisfies wanted and that a response with the vector
// claim must reflect, or nil. That write has observed all earlier writes of its log.
//
// The claim must cover the write's whole vector, not only its position: a removal that found nothing produces no entry,
// and may have observed more than the entry whose position it shares.
func (c *cell) latest(origin crdt.Origin, claim crdt.Vector, wanted func(*write) bool) *write {
	log := c.logs[origin]
	for i := countUpTo(log, claim[origin]) - 1; i >= 0; i-- {
		if wanted(log[i]) && claim.Covers(log[i].seen) {
			return log[i]
		}
	}
	return nil
}

// Predicates for cell.latest.
func anyWrite(*write) bool { return true }

func (w *write) isSet() bool     { return w.sets }
func (w *write) isRemoval() bool { return !w.sets }

// countUpTo returns how many writes of log are in entries up to seq.
func countUpTo(log []*write, seq uint64) int {
	n, _ := slices.BinarySearchFunc(log, seq+1, func(w *write, seq uint64) int { return int(w.logHead.seq) - int(seq) })
	return n
}

// mustHaveSeen reports whether the region had applied x when it executed w. It is false for two writes in the same
// entry, whose order is unknown.
func (w *write) mustHaveSeen(x *write) bool { return w.logHead != x.logHead && w.mayHaveSeen(x) }

// mayHaveSeen is like mustHaveSeen, but is also true for two writes in the same entry.
func (w *write) mayHaveSeen(x *write) bool {
	return w.observedTarget || w.seen[x.logHead.origin] >= x.logHead.seq
}
