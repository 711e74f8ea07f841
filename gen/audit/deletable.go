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
	skew           int64        // State.Skew in nanoseconds
	writes         []*operation // all writes except deletions
	expirySetters  []*operation // the writes that have X-Expires
	deletions      []*operation
	removals       []*operation // the deletions, and the removals of tags, which may leave the record absent
	recreations    []*operation // the writes to a counter or a set with expiries that certainly found it deleted
	recreatedEarly []*operation // see earlyRecreations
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
	if o.Kind == workload.Delete || o.Kind == workload.Remove {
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

// check returns nil if a single deletion scenario explains everything that response a shows of the record.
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

// scenarios returns the deletion scenarios that are consistent with observation s. There is at least one.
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

// latestDeletions returns the deletions that may be the latest in observation s. It omits a deletion if s must include
// a causally later one.
func (m *deletableRecord) latestDeletions(s observation) (some []*operation) {
	var included []*operation
	overtaken := func(d *operation) bool {
		return slices.ContainsFunc(included, func(later *operation) bool { return later.happenedAfter(d) })
	}
	for _, d := range slices.Backward(m.deletions) {
		if d.Start >= s.sentBefore || overtaken(d) {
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
		case w.Kind == workload.Remove || w.Start >= s.sentBefore: // a deletion does not undo the removal of a tag
			return writeSurvives
		case slices.ContainsFunc(included, func(d *operation) bool { return d.happenedAfter(w) }):
			return writeDeleted
		case len(ends) > 0 && !m.survives(w, ends),
			slices.ContainsFunc(m.recreatedEarly, func(x *operation) bool {
				return x != w && x.Start < s.sentBefore && !w.observed(x) && !x.happenedAfter(w)
			}),
			slices.ContainsFunc(m.deletions, func(d *operation) bool { return d.Start < s.sentBefore && d.mayHaveObserved(w) }):
			return writeUncertain
		}
		return writeSurvives
	}
}

// maxExtraEvents returns how many events the record can have produced beyond one per write, given the number of logs.
func (m *deletableRecord) maxExtraEvents(logs int64) (n int64) {
	// Count each expiry; a deletion and a cleared expiry for each log, and for each write that finds the record
	// expired; and the expiries that removals leave behind.
	if len(m.expirySetters) > 0 {
		n = int64(len(m.expirySetters))*(1+2*logs) + 2*int64(len(m.writes)+len(m.deletions)) + int64(len(m.removals))
	}
	for _, w := range m.writes {
		if m.rules.deletionWins && (w.outcomeUnknown() || inUnsyncedEpoch(w)) { // such a write is committed again if it survives a deletion of the value that replaced it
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
		before := observation{vector: o.seen.Clone(), sentBefore: o.End, from: o.Start, to: o.End}
		before.vector[o.logHead.origin]--
		if !slices.ContainsFunc(m.scenarios(before), func(f deletionScenario) bool { return m.mayExistFor(f, o) }) {
			j.conditions.addViolation(fmt.Sprintf("%v: a write with If-Match is acknowledged, though the record was gone", o.recordID()), append(m.latestDeletions(before), o)...)
		}
	}
}

// mayExistFor reports whether, in scenario f, a write that o may have observed can have survived.
func (m *deletableRecord) mayExistFor(f deletionScenario, o *operation) bool {
	return slices.ContainsFunc(m.writes, func(w *operation) bool { return w != o && o.mayHaveObserved(w) && f(w) != writeDeleted })
}
