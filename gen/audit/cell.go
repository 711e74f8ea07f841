package audit

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/workload"
)

// valueHistory holds all writes to one value. A value is the smallest unit of data that is checked: a counter, a
// profile, one tag of a set, one field of a prefs object, or one word of a text.
type cell struct {
	cellID
	writes []*write // ordered by start time
	logs   map[crdt.Origin][]*write
	sums   []counterTotals // for counters: element i is the total of writes[:i]
}

// valueID identifies one tag, field or word of a record, or the whole record if member is empty.
type cellID struct {
	class       workload.DataClass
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

// valueWrite is a write to one counter, profile, tag, field or word. The write may have taken effect: it was
// acknowledged, or its outcome is unknown.
type write struct {
	*operation
	maybeDeleted   bool          // whether a deletion may have removed the write; its outcome is then treated as unknown
	sets           bool          // true if the write sets the value, false if it removes the value
	observedTarget bool          // whether this removal is known to have seen the value that it removes, whatever its version vector says
	value          string        // the value written to a register
	delta          int64         // the amount added to a counter
	runningTotal   counterTotals // the total of the acknowledged writes in the same log, up to and including this write
}

func (w *write) ok() bool             { return w.operation.ok() && !w.maybeDeleted }
func (w *write) outcomeUnknown() bool { return w.operation.outcomeUnknown() || w.maybeDeleted }

// writeIndex groups all writes of a history by the counter, profile, tag, field or word that they change.
type cells struct {
	byID      map[cellID]*cell
	members   map[cellID][]*cell          // for each record, the histories of its values, such as its tags or fields
	deletable map[cellID]*deletableRecord // the records that are deleted or expire during the history
}

// newWriteIndex groups the writes in ops by the value that they change. The parameter skew is the largest possible
// clock error.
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

// withoutDeletedWrites returns a copy of the history that omits the writes that are deleted in the given scenario.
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

// lastCoveredWrite returns the last acknowledged write in the log origin that satisfies wanted and is covered by the
// version vector claim, or nil. That write has observed all earlier writes of its log.
//
// A write counts as covered only if claim covers the whole version vector of its response. Its log position is not
// enough: a removal that found nothing adds no log entry, and may have observed more than the preceding entry did.
func (c *cell) latest(origin crdt.Origin, claim crdt.Vector, wanted func(*write) bool) *write {
	log := c.logs[origin]
	for i := countUpTo(log, claim[origin]) - 1; i >= 0; i-- {
		if wanted(log[i]) && claim.Covers(log[i].seen) {
			return log[i]
		}
	}
	return nil
}

// The next three functions are filters for valueHistory.lastCoveredWrite.
func anyWrite(*write) bool { return true }

func (w *write) isSet() bool     { return w.sets }
func (w *write) isRemoval() bool { return !w.sets }

// countWritesUpTo returns how many of the writes in log have a sequence number of at most seq.
func countUpTo(log []*write, seq uint64) int {
	n, _ := slices.BinarySearchFunc(log, seq+1, func(w *write, seq uint64) int { return int(w.logHead.seq) - int(seq) })
	return n
}

// mustHaveSeen reports whether the region that executed the write w had already applied the write x. It is false for
// two writes in the same log entry, because their order is unknown.
func (w *write) mustHaveSeen(x *write) bool { return w.logHead != x.logHead && w.mayHaveSeen(x) }

// mayHaveSeen reports whether the region that executed the write w may have applied the write x before. Unlike
// mustHaveSeen, it is true for two writes in the same log entry.
func (w *write) mayHaveSeen(x *write) bool {
	return w.observedTarget || w.seen[x.logHead.origin] >= x.logHead.seq
}
