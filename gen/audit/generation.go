package audit

import (
	"slices"

	"github.com/pangea-db/pangea/gen/workload"
)

// This file checks records that may expire many times. Each expiry begins a new generation of the record, but responses
// do not identify generations. The functions here therefore report only what follows from version vectors and times,
// and are conservative otherwise. A "setter" is a write that sets an expiry.

// maxWrites is the largest number of writes for which a record's generations are checked. The check takes cubic time.
const maxWrites = 300

// relation is a memoized predicate of two operations.
type relation func(a, b *operation) bool

func memoize(compute relation) relation {
	known := map[[2]*operation]bool{}
	return func(a, b *operation) bool {
		is, found := known[[2]*operation{a, b}]
		if !found {
			is = compute(a, b)
			known[[2]*operation{a, b}] = is
		}
		return is
	}
}

// generations holds the memoized forms of the methods below.
type generations struct{ foundExpired, beganAfter, mayDelete, inLaterGeneration, expiresWith relation }

func (m *deletableRecord) memoize() {
	m.generations = generations{
		memoize(m.didFindExpired), memoize(m.didBeginAfter), memoize(m.mayHaveDeleted), memoize(m.isInLaterGeneration), memoize(m.doesExpireWith),
	}
}

// latestExpiry returns the latest time at which the generation of setter may expire, counting extensions by the writes
// for which visible returns true. A write that found the record already expired does not extend it.
func (m *deletableRecord) latestExpiry(setter *operation, visible func(*operation) bool) int64 {
	horizon := setter.expiryOffset
	for grown := true; grown && horizon != noExpiry; {
		grown = false
		for _, rival := range m.expirySetters {
			tooLate := rival.Start-m.skew > horizon && rival.happenedAfter(setter)
			if rival.expiryOffset > horizon && !tooLate && !setter.happenedAfter(rival) && visible(rival) {
				horizon, grown = rival.expiryOffset, true
			}
		}
	}
	return horizon
}

// didFindExpired reports whether w certainly found the generation of setter expired: w's region had applied setter, and
// every expiry of that generation that the region could have known had passed.
func (m *deletableRecord) didFindExpired(w, setter *operation) bool {
	return w.Start-m.skew > setter.expiryOffset && w.happenedAfter(setter) && !inUnsyncedEpoch(setter) &&
		w.Start-m.skew > m.latestExpiry(setter, func(rival *operation) bool { return rival != w && w.mayHaveObserved(rival) })
}

// didBeginAfter reports whether w is in a later generation than setter as the result of an expiry, not of a deletion.
func (m *deletableRecord) didBeginAfter(w, setter *operation) bool {
	return m.foundExpired(w, setter) && m.followsOnlySynced(w) &&
		!slices.ContainsFunc(m.removals, func(d *operation) bool { return !setter.observed(d) && !d.happenedAfter(w) })
}

// followsOnlySynced reports whether every write that may precede w, or be concurrent with w, is from a synced epoch.
// Deletions in an unsynced epoch begin no generation.
func (m *deletableRecord) followsOnlySynced(w *operation) bool {
	return !slices.ContainsFunc(m.writes, func(x *operation) bool { return (x.outcomeUnknown() || inUnsyncedEpoch(x)) && !x.happenedAfter(w) })
}

// mayFollow reports whether w may be in a later generation than setter because setter's expiry had passed.
func (m *deletableRecord) mayFollow(w, setter *operation) bool {
	return w != setter && setter.expiryOffset != noExpiry && m.mayBeLate(w, setter) && w.mayHaveObserved(setter)
}

// mayHaveDeleted reports whether w may be the write that found setter's expiry passed and deleted the record.
func (m *deletableRecord) mayHaveDeleted(w, setter *operation) bool {
	return !w.IfMatch && m.mayFollow(w, setter) &&
		!slices.ContainsFunc(m.writes, func(x *operation) bool { return w.happenedAfter(x) && m.beganAfter(x, setter) })
}

// mayHaveDiverged reports whether w's region may have been cut off from another region for more than one generation.
// The record of either region may then be lost.
func (m *deletableRecord) mayHaveDiverged(w *operation) bool {
	return slices.ContainsFunc(m.expirySetters, func(first *operation) bool {
		return slices.ContainsFunc(m.expirySetters, func(second *operation) bool { return m.mayFollow(second, first) && m.mayFollow(w, second) }) &&
			slices.ContainsFunc(m.writes, func(x *operation) bool {
				return x != w && !w.observed(x) && !x.happenedAfter(w) && m.mayDelete(x, first)
			})
	})
}

// isNotAfter reports whether w is in the same generation as setter or in an earlier one.
func (m *deletableRecord) isNotAfter(w, setter *operation) bool {
	if w == setter || setter.happenedAfter(w) {
		return true
	}
	return !slices.ContainsFunc(m.expirySetters, func(earlier *operation) bool { return m.mayFollow(w, earlier) && !m.beganAfter(setter, earlier) }) &&
		!(m.rules.deletionWins && slices.ContainsFunc(m.deletions, func(d *operation) bool { return w.mayHaveObserved(d) && !setter.happenedAfter(d) })) &&
		m.followsOnlySynced(setter) && !m.mayHaveDiverged(setter)
}

// isInLaterGeneration reports whether w is in a later generation than setter, even if w's region had not applied
// setter.
func (m *deletableRecord) isInLaterGeneration(w, setter *operation) bool {
	return m.beganAfter(w, setter) ||
		slices.ContainsFunc(m.expirySetters, func(known *operation) bool { return m.beganAfter(w, known) && m.isNotAfter(setter, known) })
}

// survives reports whether w certainly outlasts the expiries of all given setters. The expiry of an old generation does
// not delete a newer one.
func (m *deletableRecord) survives(w *operation, ends []*operation) bool {
	return len(m.writes) <= maxWrites && !slices.ContainsFunc(ends, func(setter *operation) bool { return !m.inLaterGeneration(w, setter) }) && !m.mayHaveDiverged(w)
}

// doesExpireWith reports whether w is gone once the generation of a setter has expired. The deletion of a counter or a set leaves the expiry
// for what survives, but a write that finds the record absent removes it.
func (m *deletableRecord) doesExpireWith(w, setter *operation) bool {
	removesExpiry := func(x *operation) bool {
		findsAbsent := x.Expires == "" && slices.ContainsFunc(m.removals, func(d *operation) bool { return d != x && x.mayHaveObserved(d) })
		return (findsAbsent || x.outcomeUnknown() || inUnsyncedEpoch(x)) && !x.happenedAfter(w) && !m.foundExpired(x, setter)
	}
	return !w.outcomeUnknown() && !inUnsyncedEpoch(w) && m.isNotAfter(w, setter) && (m.rules.deletionWins || !slices.ContainsFunc(m.writes, removesExpiry))
}

// certainlyExpired returns the setters whose generation had certainly expired at observation s.
func (m *deletableRecord) certainlyExpired(s observation) (some []*operation) {
	for _, setter := range m.expirySetters {
		if len(m.writes) > maxWrites || setter.expiryOffset >= s.from-m.skew || !s.mustInclude(setter) || inUnsyncedEpoch(setter) {
			continue
		}
		if !m.mayBeVoid(setter) && m.latestExpiry(setter, func(rival *operation) bool { return rival.Start < s.sentBefore }) < s.from-m.skew ||
			slices.ContainsFunc(m.writes, func(w *operation) bool { return s.mustInclude(w) && m.beganAfter(w, setter) }) {
			some = append(some, setter)
		}
	}
	return some
}

// withoutExpired returns a scenario like f in which the writes that expire with one of the setters in expired are
// deleted. Expired data must not reappear.
func (m *deletableRecord) withoutExpired(f deletionScenario, expired []*operation) deletionScenario {
	return func(w *operation) writeStatus {
		if w.Kind != workload.Remove && slices.ContainsFunc(expired, func(setter *operation) bool { return m.expiresWith(w, setter) }) {
			return writeDeleted
		}
		return f(w)
	}
}
