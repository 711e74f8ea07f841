package audit

import (
	"slices"

	"github.com/pangea-db/pangea/gen/workload"
)

// This file checks records that may expire many times. Each expiry begins a new generation of the record, but responses
// do not identify generations. The functions here therefore report only what follows from version vectors and times,
// and are conservative otherwise. A "setter" is a write that sets an expiry.

// maxWritesForExpiryCheck limits the check of which writes survive each expiry of a record. The check takes cubic time,
// so it is skipped for records with more writes.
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

// expiryRelations holds memoized predicates that relate a write to another write that set an expiry. Each caches a
// method of deletableRecord; see memoizeExpiryRelations.
type generations struct{ foundExpired, beganAfter, mayDelete, inLaterGeneration, expiresWith relation }

func (m *deletableRecord) memoize() {
	m.generations = generations{
		memoize(m.didFindExpired), memoize(m.didBeginAfter), memoize(m.mayHaveDeleted), memoize(m.isInLaterGeneration), memoize(m.doesExpireWith),
	}
}

// latestExpiry returns the latest time to which other writes may have extended the expiry set by the write setter. Only
// writes for which visible returns true count. A write that found the record already expired extends nothing.
func (m *deletableRecord) latestExpiry(setter *operation, visible func(*operation) bool) int64 {
	horizon := setter.expiryOffset
	for grown := true; grown && horizon != noExpiry; {
		grown = false
		for _, rival := range m.expirySetters {
			tooLate := rival.StartNanos-m.skew > horizon && rival.happenedAfter(setter)
			if rival.expiryOffset > horizon && !tooLate && !setter.happenedAfter(rival) && visible(rival) {
				horizon, grown = rival.expiryOffset, true
			}
		}
	}
	return horizon
}

// writeFoundRecordExpired reports whether the write w certainly found the record expired. That is so if its region had
// applied the write setter, and both the expiry set there and every extension that the region could have known had
// passed.
func (m *deletableRecord) didFindExpired(w, setter *operation) bool {
	return w.StartNanos-m.skew > setter.expiryOffset && w.happenedAfter(setter) && !inUnsyncedEpoch(setter) &&
		w.StartNanos-m.skew > m.latestExpiry(setter, func(rival *operation) bool { return rival != w && w.mayHaveObserved(rival) })
}

// writeFollowsExpiry reports whether the write w certainly belongs to a new generation (lifetime) of the record that
// began because the expiry set by the write setter had passed. It is false if a client's deletion may have intervened.
func (m *deletableRecord) didBeginAfter(w, setter *operation) bool {
	return m.foundExpired(w, setter) && m.followsOnlySynced(w) &&
		!slices.ContainsFunc(m.removals, func(d *operation) bool { return !setter.observed(d) && !d.happenedAfter(w) })
}

// priorWritesAllSynced reports whether every write before, or concurrent with, the write w came from a region that had
// synced with a peer. Only then does a deletion reliably begin a new generation (lifetime) of the record.
func (m *deletableRecord) followsOnlySynced(w *operation) bool {
	return !slices.ContainsFunc(m.writes, func(x *operation) bool { return (x.outcomeUnknown() || inUnsyncedEpoch(x)) && !x.happenedAfter(w) })
}

// mayFollowExpiry reports whether the write w may have seen the expiry set by the write setter and found it passed. If
// so, w may belong to a later generation (lifetime) of the record.
func (m *deletableRecord) mayFollow(w, setter *operation) bool {
	return w != setter && setter.expiryOffset != noExpiry && m.mayBeLate(w, setter) && w.mayHaveObserved(setter)
}

// mayHaveDeletedExpired reports whether the write w may have deleted the expired record, as the first write in its
// region after the expiry set by the write setter.
func (m *deletableRecord) mayHaveDeleted(w, setter *operation) bool {
	return !w.IfMatch && m.mayFollow(w, setter) &&
		!slices.ContainsFunc(m.writes, func(x *operation) bool { return w.happenedAfter(x) && m.beganAfter(x, setter) })
}

// generationsMayHaveDiverged reports whether the region of the write w may have been partitioned from another writing
// region while the record expired more than once. The writes of either region may then be lost.
func (m *deletableRecord) mayHaveDiverged(w *operation) bool {
	return slices.ContainsFunc(m.expirySetters, func(first *operation) bool {
		return slices.ContainsFunc(m.expirySetters, func(second *operation) bool { return m.mayFollow(second, first) && m.mayFollow(w, second) }) &&
			slices.ContainsFunc(m.writes, func(x *operation) bool {
				return x != w && !w.observed(x) && !x.happenedAfter(w) && m.mayDelete(x, first)
			})
	})
}

// inSameOrEarlierGeneration reports whether the write w certainly belongs to the same generation of the record as the
// write setter, or to an earlier one. A generation is the record's lifetime between two deletions or expiries.
func (m *deletableRecord) isNotAfter(w, setter *operation) bool {
	if w == setter || setter.happenedAfter(w) {
		return true
	}
	return !slices.ContainsFunc(m.expirySetters, func(earlier *operation) bool { return m.mayFollow(w, earlier) && !m.beganAfter(setter, earlier) }) &&
		!(m.rules.deletionWins && slices.ContainsFunc(m.deletions, func(d *operation) bool { return w.mayHaveObserved(d) && !setter.happenedAfter(d) })) &&
		m.followsOnlySynced(setter) && !m.mayHaveDiverged(setter)
}

// isInLaterGeneration reports whether the write w certainly belongs to a later generation (lifetime) of the record than
// the write setter. That can be so even if the region of w had not applied setter.
func (m *deletableRecord) isInLaterGeneration(w, setter *operation) bool {
	return m.beganAfter(w, setter) ||
		slices.ContainsFunc(m.expirySetters, func(known *operation) bool { return m.beganAfter(w, known) && m.isNotAfter(setter, known) })
}

// survivesExpiries reports whether the write w certainly outlasts the expiries set by all writes in ends. It does if it
// was made after the record had expired, because an old expiry does not delete the recreated record.
func (m *deletableRecord) survives(w *operation, ends []*operation) bool {
	return len(m.writes) <= maxWrites && !slices.ContainsFunc(ends, func(setter *operation) bool { return !m.inLaterGeneration(w, setter) }) && !m.mayHaveDiverged(w)
}

// writeExpiresWith reports whether the write w is certainly gone once the expiry set by the write setter has taken
// effect. For a counter or a set, that is uncertain if another write may have recreated the deleted record, because
// recreating it clears the expiry.
func (m *deletableRecord) doesExpireWith(w, setter *operation) bool {
	removesExpiry := func(x *operation) bool {
		findsAbsent := x.Expires == "" && slices.ContainsFunc(m.removals, func(d *operation) bool { return d != x && x.mayHaveObserved(d) })
		return (findsAbsent || x.outcomeUnknown() || inUnsyncedEpoch(x)) && !x.happenedAfter(w) && !m.foundExpired(x, setter)
	}
	return !w.outcomeUnknown() && !inUnsyncedEpoch(w) && m.isNotAfter(w, setter) && (m.rules.deletionWins || !slices.ContainsFunc(m.writes, removesExpiry))
}

// certainlyExpiredWrites returns the writes that set an expiry which had certainly taken effect by the time of the read
// described by s.
func (m *deletableRecord) certainlyExpired(s observation) (some []*operation) {
	for _, setter := range m.expirySetters {
		if len(m.writes) > maxWrites || setter.expiryOffset >= s.from-m.skew || !s.mustInclude(setter) || inUnsyncedEpoch(setter) {
			continue
		}
		if !m.mayBeVoid(setter) && m.latestExpiry(setter, func(rival *operation) bool { return rival.StartNanos < s.sentBefore }) < s.from-m.skew ||
			slices.ContainsFunc(m.writes, func(w *operation) bool { return s.mustInclude(w) && m.beganAfter(w, setter) }) {
			some = append(some, setter)
		}
	}
	return some
}

// withoutExpiredWrites returns a variant of the scenario f that also treats expired writes as deleted, because expired
// data must not reappear. The parameter expired lists the writes whose expiries have taken effect.
func (m *deletableRecord) withoutExpired(f deletionScenario, expired []*operation) deletionScenario {
	return func(w *operation) writeStatus {
		if w.Kind != workload.RemoveTag && slices.ContainsFunc(expired, func(setter *operation) bool { return m.expiresWith(w, setter) }) {
			return writeDeleted
		}
		return f(w)
	}
}
