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
type mortal struct {
	rules       rules
	skew        int64        // State.Skew in nanoseconds
	writes      []*operation // all writes except deletions
	setters     []*operation // the writes that have X-Expires
	deletions   []*operation
	removals    []*operation // the deletions, and the removals of tags, which may leave the record absent
	recreations []*operation // the writes to a counter or a set with expiries that certainly found it deleted
	early       []*operation // see earlyRecreations
	generations
}

// writeStatus says whether a write survives the deletions of its record.
type standing uint8

const (
	stands standing = iota
	doubtful
	taken
)

// deletionScenario is one possible ordering of a record's deletions and writes. It returns the status of each write in
// that ordering.
type fate func(*operation) standing

// deletesOrExpires reports whether r deletes its record or sets an expiry.
func endangers(r history.Record) bool { return r.Kind == workload.Delete || r.Expires != "" }

func newMortals(ops []*operation, skew time.Duration) map[place]*mortal {
	all := map[place]*mortal{}
	for _, o := range ops {
		if o.write() && endangers(*o.Record) && all[o.place()] == nil {
			all[o.place()] = &mortal{rules: rulesOf(o.Class), skew: int64(skew)}
		}
	}
	for _, o := range ops {
		if m := all[o.place()]; m != nil && o.write() {
			m.add(o)
		}
	}
	for _, m := range all {
		m.memoize()
		if !m.rules.lives && len(m.setters) > 0 {
			m.recreations = slices.DeleteFunc(slices.Clone(m.writes), func(w *operation) bool { return !m.recreates(w) })
			m.early = m.earlyRecreations()
		}
	}
	return all
}

func (m *mortal) add(o *operation) {
	if o.Kind == workload.Delete || o.Kind == workload.Remove {
		m.removals = append(m.removals, o)
	}
	if o.Kind == workload.Delete {
		m.deletions = append(m.deletions, o)
		return
	}
	m.writes = append(m.writes, o)
	if o.Expires != "" {
		m.setters = append(m.setters, o)
	}
}

// check returns nil if a single deletion scenario explains everything that response a shows of the record.
func (m *mortal) judge(members []*cell, a *answer, s sight) (first *fault) {
	for _, f := range m.fates(s) {
		wrong := m.judgeFate(f, members, a, s)
		if wrong == nil {
			return nil
		}
		if first == nil {
			first = wrong
		}
	}
	first.text = "(without the writes that its deletions and expiries have removed) " + first.text
	first.proof = slices.Concat(first.proof, m.latest(s), m.ends(s))
	return first
}

func (m *mortal) judgeFate(f fate, members []*cell, a *answer, s sight) *fault {
	left, written := make([]*cell, len(members)), false
	for i, c := range members {
		left[i] = c.after(f)
		written = written || len(left[i].writes) > 0
	}
	wrong := judgeCells(m.rules, left, a, s)
	if wrong == nil && m.rules.lives && !written && len(a.Value) > 0 {
		return &fault{text: fmt.Sprintf("shows %s, and nobody wrote it", a.Value)}
	}
	return cmp.Or(wrong, m.judgeExpiry(f, a, s))
}

// scenarios returns the deletion scenarios that are consistent with observation s. There is at least one.
func (m *mortal) fates(s sight) []fate {
	var fates []fate
	if m.rules.lives {
		fates = m.lives(s)
	} else {
		fates = []fate{m.observed(s)}
	}
	expired := m.expired(s)
	for i, f := range fates {
		fates[i] = m.without(f, expired)
	}
	return fates
}

// latestDeletions returns the deletions that may be the latest in observation s. It omits a deletion if s must include
// a causally later one.
func (m *mortal) latest(s sight) (some []*operation) {
	var sure []*operation
	overtaken := func(d *operation) bool {
		return slices.ContainsFunc(sure, func(later *operation) bool { return later.knew(d) })
	}
	for _, d := range slices.Backward(m.deletions) {
		if d.Start >= s.until || overtaken(d) {
			continue
		}
		if some = append(some, d); s.has(d) {
			sure = append(sure, d)
		}
	}
	return slices.DeleteFunc(some, overtaken)
}

// observedRemoveScenario returns the scenario for a counter or a set, where a deletion removes exactly the writes that
// its region had applied.
func (m *mortal) observed(s sight) fate {
	sure := slices.DeleteFunc(m.latest(s), func(d *operation) bool { return !s.has(d) })
	ends := m.ends(s)
	return func(w *operation) standing {
		switch {
		case w.Kind == workload.Remove || w.Start >= s.until: // a deletion does not undo the removal of a tag
			return stands
		case slices.ContainsFunc(sure, func(d *operation) bool { return d.knew(w) }):
			return taken
		case len(ends) > 0 && !m.survives(w, ends),
			slices.ContainsFunc(m.early, func(x *operation) bool { return x != w && x.Start < s.until && !w.saw(x) && !x.knew(w) }),
			slices.ContainsFunc(m.deletions, func(d *operation) bool { return d.Start < s.until && d.mayKnow(w) }):
			return doubtful
		}
		return stands
	}
}

// maxExtraEvents returns how many events the record can have produced beyond one per write, given the number of logs.
func (m *mortal) unsent(logs int64) (n int64) {
	// Count each expiry; a deletion and a cleared expiry for each log, and for each write that finds the record
	// expired; and the expiries that removals leave behind.
	if len(m.setters) > 0 {
		n = int64(len(m.setters))*(1+2*logs) + 2*int64(len(m.writes)+len(m.deletions)) + int64(len(m.removals))
	}
	for _, w := range m.writes {
		if m.rules.lives && (w.open() || unmet(w)) { // such a write is committed again if it survives a deletion of the value that replaced it
			n += int64(len(m.deletions) + len(m.setters))
		}
	}
	return n
}

// checkConditions checks that a write with If-Match was acknowledged only if its record may have existed.
func (j *judgement) judgeConditions() {
	for _, o := range j.ops {
		m := j.cells.mortals[o.place()]
		if m == nil || !o.IfMatch || !o.placed() || o.ahead() {
			continue
		}
		j.conditions.Checked++
		before := sight{claim: o.seen.Clone(), until: o.End, from: o.Start, to: o.End}
		before.claim[o.at.origin]--
		if !slices.ContainsFunc(m.fates(before), func(f fate) bool { return m.leaves(f, o) }) {
			j.conditions.violate(fmt.Sprintf("%v: a write with If-Match is acknowledged, though the record was gone", o.place()), append(m.latest(before), o)...)
		}
	}
}

// mayExistFor reports whether, in scenario f, a write that o may have observed can have survived.
func (m *mortal) leaves(f fate, o *operation) bool {
	return slices.ContainsFunc(m.writes, func(w *operation) bool { return w != o && o.mayKnow(w) && f(w) != taken })
}
