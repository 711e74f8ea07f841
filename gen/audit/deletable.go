package audit

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/workload"
)

// deletableRecord is a record that is deleted or given an expiry during the history. Its slices hold the operations
// that may have taken effect, ordered by start time.
type deletableRecord struct {
	rules                   dataClassRules
	maxClockSkew            int64        // the largest possible clock error, in nanoseconds
	writes                  []*operation // all writes except deletions
	expirySetters           []*operation // the writes that set an expiry with the X-Expires header
	deletions               []*operation
	deletionsAndTagRemovals []*operation // the operations that may leave the record absent: deletions, and removals of tags
	recreatingWrites        []*operation // the writes that certainly found the record deleted; only for counters and sets that have expiries
	recreationsNearExpiry   []*operation // the writes that may have recreated a deleted counter or set just before its expiry
	expiryPredicateCache
}

// writeSurvival says whether a write survives the deletions of its record.
type writeSurvival uint8

const (
	writeSurvives writeSurvival = iota
	writeMaySurvive
	writeDeleted
)

// deletionScenario is one possible ordering of a record's deletions and writes. It returns the status of each write in
// that ordering.
type deletionScenario func(*operation) writeSurvival

// deletesOrExpires reports whether r deletes its record or sets an expiry.
func deletesOrExpires(r history.Record) bool { return r.Kind == workload.Delete || r.Expires != "" }

func newDeletableRecords(ops []*operation, skew time.Duration) map[valueID]*deletableRecord {
	all := map[valueID]*deletableRecord{}
	for _, o := range ops {
		if o.mayHaveWritten() && deletesOrExpires(*o.Record) && all[o.recordID()] == nil {
			all[o.recordID()] = &deletableRecord{rules: rulesOf(o.Class), maxClockSkew: int64(skew)}
		}
	}
	for _, o := range ops {
		if m := all[o.recordID()]; m != nil && o.mayHaveWritten() {
			m.add(o)
		}
	}
	for _, m := range all {
		m.initExpiryPredicateCache()
		if !m.rules.deletionWins && len(m.expirySetters) > 0 {
			m.recreatingWrites = slices.DeleteFunc(slices.Clone(m.writes), func(w *operation) bool { return !m.isRecreatedBy(w) })
			m.recreationsNearExpiry = m.findRecreationsNearExpiry()
		}
	}
	return all
}

func (m *deletableRecord) add(o *operation) {
	if o.Kind == workload.Delete || o.Kind == workload.RemoveTag {
		m.deletionsAndTagRemovals = append(m.deletionsAndTagRemovals, o)
	}
	if o.Kind == workload.Delete {
		m.deletions = append(m.deletions, o)
		return
	}
	m.writes = append(m.writes, o)
	if o.Expires != "" {
		m.expirySetters = append(m.expirySetters, o)
	}
}

// checkResponse returns nil if at least one possible ordering of the record's deletions and writes explains the whole
// response.
func (m *deletableRecord) checkResponse(members []*valueHistory, a *responseBody, s observation) (first *mismatch) {
	for _, f := range m.possibleScenarios(s) {
		wrong := m.checkScenario(f, members, a, s)
		if wrong == nil {
			return nil
		}
		first = cmp.Or(first, wrong)
	}
	first.text = "(without the writes that its deletions and expiries have removed) " + first.text
	first.relatedOps = slices.Concat(first.relatedOps, m.latestDeletions(s), m.possiblyExpiredWrites(s))
	return first
}

func (m *deletableRecord) checkScenario(f deletionScenario, members []*valueHistory, a *responseBody, s observation) *mismatch {
	left, written := make([]*valueHistory, len(members)), false
	for i, c := range members {
		left[i] = c.withoutDeletedWrites(f)
		written = written || len(left[i].writes) > 0
	}
	wrong := checkRecordValues(m.rules, left, a, s)
	if wrong == nil && m.rules.deletionWins && !written && len(a.Value) > 0 {
		return &mismatch{text: fmt.Sprintf("shows %s, and nobody wrote it", a.Value)}
	}
	return cmp.Or(wrong, m.checkExpiry(f, a, s))
}

// possibleScenarios returns the orderings of deletions and writes that the read s may reflect. There is at least one.
func (m *deletableRecord) possibleScenarios(s observation) []deletionScenario {
	var scenarios []deletionScenario
	if m.rules.deletionWins {
		scenarios = m.deletionWinsScenarios(s)
	} else {
		scenarios = []deletionScenario{m.observedRemoveScenario(s)}
	}
	expired := m.certainlyExpiredWrites(s)
	for i, f := range scenarios {
		scenarios[i] = m.withoutExpiredWrites(f, expired)
	}
	return scenarios
}

// latestDeletions returns the deletions that could be the most recent one visible to the read s.
func (m *deletableRecord) latestDeletions(s observation) (candidates []*operation) {
	var included []*operation
	overtaken := func(d *operation) bool {
		return slices.ContainsFunc(included, func(later *operation) bool { return later.happenedAfter(d) })
	}
	for _, d := range slices.Backward(m.deletions) {
		if d.StartNanos >= s.writesSentBefore || overtaken(d) {
			continue
		}
		if candidates = append(candidates, d); s.mustInclude(d) {
			included = append(included, d)
		}
	}
	return slices.DeleteFunc(candidates, overtaken)
}

// observedRemoveScenario determines which writes to a counter or set survive its deletions. A deletion removes exactly
// the writes that its region had applied.
func (m *deletableRecord) observedRemoveScenario(s observation) deletionScenario {
	included := slices.DeleteFunc(m.latestDeletions(s), func(d *operation) bool { return !s.mustInclude(d) })
	ends := m.possiblyExpiredWrites(s)
	return func(w *operation) writeSurvival {
		switch {
		case w.Kind == workload.RemoveTag || w.StartNanos >= s.writesSentBefore: // a deletion does not undo the removal of a tag
			return writeSurvives
		case slices.ContainsFunc(included, func(d *operation) bool { return d.happenedAfter(w) }):
			return writeDeleted
		case len(ends) > 0 && !m.survivesExpiries(w, ends),
			slices.ContainsFunc(m.recreationsNearExpiry, func(x *operation) bool {
				return x != w && x.StartNanos < s.writesSentBefore && !w.hasObserved(x) && !x.happenedAfter(w)
			}),
			slices.ContainsFunc(m.deletions, func(d *operation) bool { return d.StartNanos < s.writesSentBefore && d.mayHaveObserved(w) }):
			return writeMaySurvive
		}
		return writeSurvives
	}
}

// maxExtraEvents returns the most log events that the record's expiries and deletions can have added, beyond one per
// client write.
func (m *deletableRecord) maxExtraEvents(logCount int64) (n int64) {
	// Setting an expiry takes one event. When the expiry passes, each log may get two more: one deletes the record and
	// one clears the expiry. A write that finds the record expired may add the same two. Each removal may add one event
	// for the expiry that it leaves behind.
	if len(m.expirySetters) > 0 {
		n = int64(len(m.expirySetters))*(1+2*logCount) + 2*int64(len(m.writes)+len(m.deletions)) + int64(len(m.deletionsAndTagRemovals))
	}
	for _, w := range m.writes {
		if m.rules.deletionWins && (w.outcomeUnknown() || inUnsyncedEpoch(w)) { // an unsynced region's write can survive a deletion, and is then logged again
			n += int64(len(m.deletions) + len(m.expirySetters))
		}
	}
	return n
}

// checkConditionalWrites checks that a write with If-Match was acknowledged only if its record may have existed.
func (j *checker) checkConditionalWrites() {
	for _, o := range j.ops {
		m := j.writeIndex.deletableRecords[o.recordID()]
		if m == nil || !o.IfMatch || !o.isCertainlyInLog() || o.mayShowLaterWrites() {
			continue
		}
		j.conditionalWrites.NumChecked++
		before := observation{vector: o.responseVector.Clone(), writesSentBefore: o.EndNanos, readStart: o.StartNanos, readEnd: o.EndNanos}
		before.vector[o.servingLogHead.origin]--
		if !slices.ContainsFunc(m.possibleScenarios(before), func(f deletionScenario) bool { return m.mayHaveExistedBefore(f, o) }) {
			j.conditionalWrites.addViolation(fmt.Sprintf("%v: a write with If-Match is acknowledged, though the record was gone", o.recordID()), append(m.latestDeletions(before), o)...)
		}
	}
}

// mayHaveExistedBefore reports whether the record may have existed when the operation o was executed: o may have
// observed a write that is not deleted in the given scenario.
func (m *deletableRecord) mayHaveExistedBefore(f deletionScenario, o *operation) bool {
	return slices.ContainsFunc(m.writes, func(w *operation) bool { return w != o && o.mayHaveObserved(w) && f(w) != writeDeleted })
}
