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
type valueHistory struct {
	valueID
	writes           []*valueWrite // ordered by start time
	ackedWritesByLog map[crdt.Origin][]*valueWrite
	prefixSums       []counterTotals // for counters: element i is the total of writes[:i]
}

// valueID identifies one tag, field or word of a record, or the whole record if member is empty.
type valueID struct {
	class       workload.DataClass
	key, member string
}

func (p valueID) compare(q valueID) int {
	return cmp.Or(cmp.Compare(p.class, q.class), cmp.Compare(p.key, q.key), cmp.Compare(p.member, q.member))
}

func (p valueID) String() string {
	if p.member == "" {
		return fmt.Sprintf("%v %s", p.class, p.key)
	}
	return fmt.Sprintf("%v %s, %s", p.class, p.key, p.member)
}

// valueWrite is a write to one counter, profile, tag, field or word. The write may have taken effect: it was
// acknowledged, or its outcome is unknown.
type valueWrite struct {
	*operation
	maybeDeleted    bool          // whether a deletion may have removed the write; its outcome is then treated as unknown
	setsValue       bool          // true if the write sets the value, false if it removes the value
	sawRemovedValue bool          // whether this removal certainly saw the value that it removes
	value           string        // the value written to a register
	delta           int64         // the amount added to a counter
	runningTotal    counterTotals // the total of the acknowledged writes in the same log, up to and including this write
}

func (w *valueWrite) succeeded() bool      { return w.operation.succeeded() && !w.maybeDeleted }
func (w *valueWrite) outcomeUnknown() bool { return w.operation.outcomeUnknown() || w.maybeDeleted }

// writeIndex groups all writes of a history by the counter, profile, tag, field or word that they change.
type writeIndex struct {
	byValue          map[valueID]*valueHistory
	byRecord         map[valueID][]*valueHistory  // for each record, the histories of its values, such as its tags or fields
	deletableRecords map[valueID]*deletableRecord // the records that are deleted or expire during the history
}

// newWriteIndex groups the writes in ops by the value that they change. The parameter skew is the largest possible
// clock error.
func newWriteIndex(ops []*operation, skew time.Duration) *writeIndex {
	all := &writeIndex{byValue: map[valueID]*valueHistory{}, byRecord: map[valueID][]*valueHistory{}, deletableRecords: newDeletableRecords(ops, skew)}
	for _, o := range ops {
		if o.mayHaveWritten() && o.Class != workload.Handle && o.Kind != workload.Delete {
			rulesOf(o.Class).indexWrite(all, o)
		}
	}
	for _, c := range all.byValue {
		c.indexWrites()
	}
	return all
}

func (all *writeIndex) historyFor(o *operation, member string) *valueHistory {
	at := valueID{o.Class, o.Key, member}
	if all.byValue[at] == nil {
		c := &valueHistory{valueID: at, ackedWritesByLog: map[crdt.Origin][]*valueWrite{}}
		all.byValue[at] = c
		key := valueID{o.Class, o.Key, ""}
		all.byRecord[key] = append(all.byRecord[key], c)
	}
	return all.byValue[at]
}

func (c *valueHistory) append(w *valueWrite) { c.writes = append(c.writes, w) }

// withoutDeletedWrites returns a copy of the history that omits the writes that are deleted in the given scenario.
func (c *valueHistory) withoutDeletedWrites(f deletionScenario) *valueHistory {
	left := &valueHistory{valueID: c.valueID, ackedWritesByLog: map[crdt.Origin][]*valueWrite{}}
	for _, w := range c.writes {
		if is := f(w.operation); is != writeDeleted {
			kept := *w
			kept.maybeDeleted = is == writeMaySurvive || w.mayBePastExpiry
			left.append(&kept)
		}
	}
	left.indexWrites()
	return left
}

// indexWrites groups the acknowledged writes by log and computes their running totals.
func (c *valueHistory) indexWrites() {
	c.prefixSums = make([]counterTotals, 1, len(c.writes)+1)
	for _, w := range c.writes {
		c.prefixSums = append(c.prefixSums, c.prefixSums[len(c.prefixSums)-1].plus(w.delta))
		if w.succeeded() {
			c.ackedWritesByLog[w.servingLogHead.origin] = append(c.ackedWritesByLog[w.servingLogHead.origin], w)
		}
	}
	for _, log := range c.ackedWritesByLog {
		slices.SortStableFunc(log, func(a, b *valueWrite) int { return int(a.servingLogHead.seq) - int(b.servingLogHead.seq) })
		var total counterTotals
		for _, w := range log {
			total = total.plus(w.delta)
			w.runningTotal = total
		}
	}
}

// lastCoveredWrite returns the last acknowledged write in origin's log that satisfies wanted and that vector covers, or
// nil.
//
// It compares whole version vectors, because a removal that found nothing has no log position of its own.
func (c *valueHistory) lastCoveredWrite(origin crdt.Origin, vector crdt.Vector, wanted func(*valueWrite) bool) *valueWrite {
	log := c.ackedWritesByLog[origin]
	for i := countWritesUpTo(log, vector[origin]) - 1; i >= 0; i-- {
		if wanted(log[i]) && vector.Covers(log[i].responseVector) {
			return log[i]
		}
	}
	return nil
}

// The next three functions are filters for valueHistory.lastCoveredWrite.
func anyWrite(*valueWrite) bool { return true }

func (w *valueWrite) isSet() bool     { return w.setsValue }
func (w *valueWrite) isRemoval() bool { return !w.setsValue }

// countWritesUpTo returns how many of the writes in log have a sequence number of at most seq.
func countWritesUpTo(log []*valueWrite, seq uint64) int {
	n, _ := slices.BinarySearchFunc(log, seq+1, func(w *valueWrite, seq uint64) int { return int(w.servingLogHead.seq) - int(seq) })
	return n
}

// mustHaveSeen reports whether the region that executed the write w had already applied the write x. It is false for
// two writes in the same log entry, because their order is unknown.
func (w *valueWrite) mustHaveSeen(x *valueWrite) bool {
	return w.servingLogHead != x.servingLogHead && w.mayHaveSeen(x)
}

// mayHaveSeen reports whether the region that executed the write w may have applied the write x before. Unlike
// mustHaveSeen, it is true for two writes in the same log entry.
func (w *valueWrite) mayHaveSeen(x *valueWrite) bool {
	return w.sawRemovedValue || w.responseVector[x.servingLogHead.origin] >= x.servingLogHead.seq
}
