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
	rules          rules
	skew           int64        // the largest possible clock error, in nanoseconds
	writes         []*operation // all writes except deletions
	expirySetters  []*operation // the writes that set an expiry with the X-Expires header
	deletions      []*operation
	removals       []*operation // the operations that may leave the record absent: deletions, and removals of tags
	recreations    []*operation // the writes that certainly found the record deleted; only for counters and sets that have expiries
	recreatedEarly []*operation // the writes that may have recreated a deleted counter or set just before its expiry
	generations
}

// writeStatus says whether a write survives the deletions of its record.
type writeStatus uint8

const (
	writeSurvives writeStatus = iota
	writeUncertain
	writeDeleted
)

// deletionScenario is one possible ordering of a record's deletions and writes. It returns the status of each write in
// that ordering.
type deletionScenario func(*operation) writeStatus

// deletesOrExpires reports whether r deletes its record or sets an expiry.
func deletesOrExpires(r history.Record) bool { return r.Kind == workload.Delete || r.Expires != "" }

func newDeletableRecords(ops []*operation, skew time.Duration) map[cellID]*deletableRecord {
	all := map[cellID]*deletableRecord{}
	for _, o := range ops {
		if o.mayHaveWritten() && deletesOrExpires(*o.Record) && all[o.recordID()] == nil {
			all[o.recordID()] = &deletableRecord{rules: rulesOf(o.Class), skew: int64(skew)}
		}
	}
	for _, o := range ops {
		if m := all[o.recordID()]; m != nil && o.mayHaveWritten() {
			m.add(o)
		}
	}
	for _, m := range all {
		m.memoize()
		if !m.rules.deletionWins && len(m.expirySetters) > 0 {
			m.recreations = slices.DeleteFunc(slices.Clone(m.writes), func(w *operation) bool { return !m.recreates(w) })
			m.recreatedEarly = m.earlyRecreations()
		}
	}
	return all
}

func (m *deletableRecord) add(o *operation) {
	if o.Kind == workload.Delete || o.Kind == workload.RemoveTag {
		m.removals = append(m.removals, o)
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
func (m *deletableRecord) check(members []*cell, a *responseBody, s observation) (first *mismatch) {
	for _, f := range m.scenarios(s) {
		wrong := m.checkScenario(f, members, a, s)
		if wrong == nil {
			return nil
		}
		first = cmp.Or(first, wrong)
	}
	first.text = "(without the writes that its deletions and expiries have removed) " + first.text
	first.ops = slices.Concat(first.ops, m.latestDeletions(s), m.possiblyExpired(s))
	return first
}

func (m *deletableRecord) checkScenario(f deletionScenario, members []*cell, a *responseBody, s observation) *mismatch {
	left, written := make([]*cell, len(members)), false
	for i, c := range members {
		left[i] = c.afterDeletions(f)
		written = written || len(left[i].writes) > 0
	}
	wrong := checkCells(m.rules, left, a, s)
	if wrong == nil && m.rules.deletionWins && !written && len(a.Value) > 0 {
		return &mismatch{text: fmt.Sprintf("shows %s, and nobody wrote it", a.Value)}
	}
	return cmp.Or(wrong, m.checkExpiry(f, a, s))
}

// possibleScenarios returns the orderings of the record's deletions and writes that the read described by s may
// reflect. There is at least one.
func (m *deletableRecord) scenarios(s observation) []deletionScenario {
	var fates []deletionScenario
	if m.rules.deletionWins {
		fates = m.generationScenarios(s)
	} else {
		fates = []deletionScenario{m.observedRemoveScenario(s)}
	}
	expired := m.certainlyExpired(s)
	for i, f := range fates {
		fates[i] = m.withoutExpired(f, expired)
	}
	return fates
}

// latestDeletions returns the candidates for the most recent deletion that the read described by s reflects. A deletion
// is no candidate if the read must reflect a causally later deletion.
func (m *deletableRecord) latestDeletions(s observation) (some []*operation) {
	var included []*operation
	overtaken := func(d *operation) bool {
		return slices.ContainsFunc(included, func(later *operation) bool { return later.happenedAfter(d) })
	}
	for _, d := range slices.Backward(m.deletions) {
		if d.StartNanos >= s.sentBefore || overtaken(d) {
			continue
		}
		if some = append(some, d); s.mustInclude(d) {
			included = append(included, d)
		}
	}
	return slices.DeleteFunc(some, overtaken)
}

// observedRemoveScenario returns the scenario for a counter or a set, where a deletion removes exactly the writes that
// its region had applied.
func (m *deletableRecord) observedRemoveScenario(s observation) deletionScenario {
	included := slices.DeleteFunc(m.latestDeletions(s), func(d *operation) bool { return !s.mustInclude(d) })
	ends := m.possiblyExpired(s)
	return func(w *operation) writeStatus {
		switch {
		case w.Kind == workload.RemoveTag || w.StartNanos >= s.sentBefore: // a deletion does not undo the removal of a tag
			return writeSurvives
		case slices.ContainsFunc(included, func(d *operation) bool { return d.happenedAfter(w) }):
			return writeDeleted
		case len(ends) > 0 && !m.survives(w, ends),
			slices.ContainsFunc(m.recreatedEarly, func(x *operation) bool {
				return x != w && x.StartNanos < s.sentBefore && !w.observed(x) && !x.happenedAfter(w)
			}),
			slices.ContainsFunc(m.deletions, func(d *operation) bool { return d.StartNanos < s.sentBefore && d.mayHaveObserved(w) }):
			return writeUncertain
		}
		return writeSurvives
	}
}

// maxExtraEvents returns an upper bound for the log events that expiries and deletions of the record have caused, in
// addition to one event per client write. The parameter logs is the number of logs in all regions.
func (m *deletableRecord) maxExtraEvents(logs int64) (n int64) {
	// Setting an expiry takes one event. When the expiry passes, each log may get two more: one deletes the record and
	// one clears the expiry. A write that finds the record expired may add the same two. Each removal may add one event
	// for the expiry that it leaves behind.
	if len(m.expirySetters) > 0 {
		n = int64(len(m.expirySetters))*(1+2*logs) + 2*int64(len(m.writes)+len(m.deletions)) + int64(len(m.removals))
	}
	for _, w := range m.writes {
		if m.rules.deletionWins && (w.outcomeUnknown() || inUnsyncedEpoch(w)) { // a write made before its region synced with a peer may be committed again after each deletion
			n += int64(len(m.deletions) + len(m.expirySetters))
		}
	}
	return n
}

// checkConditions checks that a write with If-Match was acknowledged only if its record may have existed.
func (j *checker) checkConditions() {
	for _, o := range j.ops {
		m := j.cells.deletable[o.recordID()]
		if m == nil || !o.IfMatch || !o.isLogged() || o.mayShowLater() {
			continue
		}
		j.conditions.Checked++
		before := observation{vector: o.seen.Clone(), sentBefore: o.EndNanos, from: o.StartNanos, to: o.EndNanos}
		before.vector[o.logHead.origin]--
		if !slices.ContainsFunc(m.scenarios(before), func(f deletionScenario) bool { return m.mayExistFor(f, o) }) {
			j.conditions.addViolation(fmt.Sprintf("%v: a write with If-Match is acknowledged, though the record was gone", o.recordID()), append(m.latestDeletions(before), o)...)
		}
	}
}

// mayHaveExistedBefore reports whether the record may have existed when the operation o was executed: o may have
// observed a write that is not deleted in the given scenario.
func (m *deletableRecord) mayExistFor(f deletionScenario, o *operation) bool {
	return slices.ContainsFunc(m.writes, func(w *operation) bool { return w != o && o.mayHaveObserved(w) && f(w) != writeDeleted })
}
