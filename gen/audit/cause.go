package audit

import (
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/workload"
)

// logWrites holds the acknowledged writes of one region's log, in log order. It omits text edits, because their
// responses do not reveal their exact log position.
type logWrites struct {
	writes           []*operation
	lastSentInPrefix []*operation // element i is the most recently sent write of writes[:i+1]
}

// groupByLog groups the acknowledged writes by the log that contains them.
func groupByLog(ops []*operation) map[crdt.Origin]*logWrites {
	logs := map[crdt.Origin]*logWrites{}
	for _, o := range ops {
		if o.succeeded() && o.Class != workload.Handle && !rulesOf(o.Class).mayShowLaterWrites && o.producesEvent() {
			if logs[o.servingLogHead.origin] == nil {
				logs[o.servingLogHead.origin] = &logWrites{}
			}
			l := logs[o.servingLogHead.origin]
			l.writes = append(l.writes, o)
		}
	}
	for _, l := range logs {
		slices.SortStableFunc(l.writes, func(a, b *operation) int { return int(a.servingLogHead.seq) - int(b.servingLogHead.seq) })
		var latest *operation
		for _, o := range l.writes {
			if latest == nil || o.StartNanos > latest.StartNanos {
				latest = o
			}
			l.lastSentInPrefix = append(l.lastSentInPrefix, latest)
		}
	}
	return logs
}

// lastWritesUpTo returns two of the writes in the first seq log entries: the last in log order, and the one that was
// sent most recently.
func (l *logWrites) lastWritesUpTo(seq uint64) (lastInLog, lastSent *operation) {
	n, _ := slices.BinarySearchFunc(l.writes, seq+1, func(o *operation, seq uint64) int { return int(o.servingLogHead.seq) - int(seq) })
	if n == 0 {
		return nil, nil
	}
	return l.writes[n-1], l.lastSentInPrefix[n-1]
}

// checkCausality checks that a version vector which covers an entry also covers the entry's dependencies (I6), and that
// no response shows a write before the write was sent.
func (j *checker) checkCausality() {
	logs := groupByLog(j.ops)
	for _, o := range j.ops {
		j.progressBar.Step()
		if !o.succeeded() || o.Class == workload.Handle {
			continue
		}
		j.causality.NumChecked++
		for origin, seq := range o.responseVector {
			if logs[origin] == nil {
				continue
			}
			last, latest := logs[origin].lastWritesUpTo(seq)
			if last != nil && !o.responseVector.Covers(last.responseVector) && !o.originalResponseVector.Covers(last.responseVector) && !o.responseVector.Covers(j.withoutLostEntries(last.responseVector.Clone())) { // dependencies that were lost with a region's disks need not be covered
				j.causality.addViolation(fmt.Sprintf("%v returns the vector %v, which covers entry %d of %v, but not all of its dependencies: %v",
					o.recordID(), o.responseVector, last.servingLogHead.seq, origin, last.responseVector), last, o)
			}
			if latest != nil && latest.StartNanos >= o.EndNanos {
				j.causality.addViolation(fmt.Sprintf("%v returns the vector %v, which covers a write that had not been sent", o.recordID(), o.responseVector), latest, o)
			}
		}
		if o.isRead() {
			if f := j.checkRead(o, o.responseVector); f != nil && f.showsUnsentWrite {
				j.causality.addViolation(fmt.Sprintf("%v %s", o.recordID(), f.text), append(f.relatedOps, o)...)
			}
		}
	}
}
