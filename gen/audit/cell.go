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
	place
	writes []*write // ordered by start time
	logs   map[crdt.Origin][]*write
	sums   []sum // for counters: sums[i] is the total of writes[:i]
}

// cellID identifies a cell, or a whole record if member is empty.
type place struct {
	class       workload.Class
	key, member string
}

func (p place) compare(q place) int {
	return cmp.Or(cmp.Compare(p.class, q.class), cmp.Compare(p.key, q.key), cmp.Compare(p.member, q.member))
}

func (p place) String() string {
	if p.member == "" {
		return fmt.Sprintf("%v %s", p.class, p.key)
	}
	return fmt.Sprintf("%v %s, %s", p.class, p.key, p.member)
}

// write is a write to one cell that may have taken effect: it was acknowledged, or its outcome is unknown.
type write struct {
	*operation
	doubt bool   // whether a deletion may have removed the write, which then counts as of unknown outcome
	sets  bool   // whether the write sets the cell rather than removes it
	saw   bool   // whether the write is known to have observed what it removes, regardless of its vector
	value string // the value written to a register
	by    int64  // the amount added to a counter
	upTo  sum    // the total of the acknowledged writes in the same log, up to and including this write
}

func (w *write) ok() bool   { return w.operation.ok() && !w.doubt }
func (w *write) open() bool { return w.operation.open() || w.doubt }

// cells indexes all cells that the history wrote.
type cells struct {
	at      map[place]*cell
	members map[place][]*cell // the cells of each record
	mortals map[place]*mortal // the records that are deleted or expire during the history
}

// newCells groups the writes in ops by cell. The parameter skew is State.Skew.
func newCells(ops []*operation, skew time.Duration) *cells {
	all := &cells{at: map[place]*cell{}, members: map[place][]*cell{}, mortals: newMortals(ops, skew)}
	for _, o := range ops {
		if o.write() && o.Class != workload.Handle && o.Kind != workload.Delete {
			rulesOf(o.Class).split(all, o)
		}
	}
	for _, c := range all.at {
		c.index()
	}
	return all
}

func (all *cells) of(o *operation, member string) *cell {
	at := place{o.Class, o.Key, member}
	if all.at[at] == nil {
		c := &cell{place: at, logs: map[crdt.Origin][]*write{}}
		all.at[at] = c
		key := place{o.Class, o.Key, ""}
		all.members[key] = append(all.members[key], c)
	}
	return all.at[at]
}

func (c *cell) append(w *write) { c.writes = append(c.writes, w) }

// afterDeletions returns a copy of the cell without the writes that are deleted in scenario f.
func (c *cell) after(f fate) *cell {
	left := &cell{place: c.place, logs: map[crdt.Origin][]*write{}}
	for _, w := range c.writes {
		if is := f(w.operation); is != taken {
			kept := *w
			kept.doubt = is == doubtful || w.delayed
			left.append(&kept)
		}
	}
	left.index()
	return left
}

// index groups the acknowledged writes by log and computes their running totals.
func (c *cell) index() {
	c.sums = make([]sum, 1, len(c.writes)+1)
	for _, w := range c.writes {
		c.sums = append(c.sums, c.sums[len(c.sums)-1].plus(w.by))
		if w.ok() {
			c.logs[w.at.origin] = append(c.logs[w.at.origin], w)
		}
	}
	for _, log := range c.logs {
		slices.SortStableFunc(log, func(a, b *write) int { return int(a.at.seq) - int(b.at.seq) })
		var total sum
		for _, w := range log {
			total = total.plus(w.by)
			w.upTo = total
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
	for i := reached(log, claim[origin]) - 1; i >= 0; i-- {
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
func reached(log []*write, seq uint64) int {
	n, _ := slices.BinarySearchFunc(log, seq+1, func(w *write, seq uint64) int { return int(w.at.seq) - int(seq) })
	return n
}

// mustHaveSeen reports whether the region had applied x when it executed w. It is false for two writes in the same
// entry, whose order is unknown.
func (w *write) mustHaveSeen(x *write) bool { return w.at != x.at && w.mayHaveSeen(x) }

// mayHaveSeen is like mustHaveSeen, but is also true for two writes in the same entry.
func (w *write) mayHaveSeen(x *write) bool {
	return w.saw || w.seen[x.at.origin] >= x.at.seq
}
