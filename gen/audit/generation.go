package audit

import (
	"slices"

	"github.com/pangea-db/pangea/gen/workload"
)

// This file checks records that expire repeatedly. Each expiry begins a new generation (lifetime) of the record.
// Responses do not identify generations, so the checks infer them conservatively from version vectors and times. A
// "setter" is a write that sets an expiry.

// maxWritesForExpiryCheck limits the check of which writes survive each expiry of a record. The check takes cubic time,
// so it is skipped for records with more writes.
const maxWritesForExpiryCheck = 300

// operationPairPredicate is a memoized predicate of two operations.
type operationPairPredicate func(a, b *operation) bool

func memoize(compute operationPairPredicate) operationPairPredicate {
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

// expiryPredicateCache caches costly tests of how a write is ordered relative to an expiry of its record.
type expiryPredicateCache struct{ foundRecordExpired, followsExpiry, mayDeleteExpired, inLaterGeneration, deletedByExpiry operationPairPredicate }

func (m *deletableRecord) initExpiryPredicateCache() {
	m.expiryPredicateCache = expiryPredicateCache{
		memoize(m.writeFoundRecordExpired), memoize(m.writeFollowsExpiry), memoize(m.mayHaveDeletedExpired), memoize(m.isInLaterGeneration), memoize(m.isDeletedByExpiryOf),
	}
}

// latestExtendedExpiry returns the latest time to which other writes may have extended setter's expiry. It counts only the
// writes that pass the filter visible.
func (m *deletableRecord) latestExtendedExpiry(setter *operation, visible func(*operation) bool) int64 {
	horizon := setter.expiryNanos
	for grown := true; grown && horizon != noExpiry; {
		grown = false
		for _, rival := range m.expirySetters {
			tooLate := rival.StartNanos-m.maxClockSkew > horizon && rival.happenedAfter(setter) // a write that finds the record expired extends nothing
			if rival.expiryNanos > horizon && !tooLate && !setter.happenedAfter(rival) && visible(rival) {
				horizon, grown = rival.expiryNanos, true
			}
		}
	}
	return horizon
}

// writeFoundRecordExpired reports whether write w certainly found the record expired. The region of w must have known
// setter's expiry. That expiry and all its possible extensions must have passed.
func (m *deletableRecord) writeFoundRecordExpired(w, setter *operation) bool {
	return w.StartNanos-m.maxClockSkew > setter.expiryNanos && w.happenedAfter(setter) && !inUnsyncedEpoch(setter) &&
		w.StartNanos-m.maxClockSkew > m.latestExtendedExpiry(setter, func(rival *operation) bool { return rival != w && w.mayHaveObserved(rival) })
}

// writeFollowsExpiry reports whether write w certainly belongs to the new record that began after setter's expiry. It
// returns false if a client may have deleted the record between the two writes, or if w only removes.
func (m *deletableRecord) writeFollowsExpiry(w, setter *operation) bool {
	return w.producesEvent() && m.foundRecordExpired(w, setter) && m.priorWritesAllSynced(w) &&
		!slices.ContainsFunc(m.deletionsAndTagRemovals, func(d *operation) bool { return !setter.hasObserved(d) && !d.happenedAfter(w) })
}

// priorWritesAllSynced reports whether all writes that may precede w came from regions that had synced with a peer. A
// write from an unsynced region can survive a concurrent deletion.
func (m *deletableRecord) priorWritesAllSynced(w *operation) bool {
	return !slices.ContainsFunc(m.writes, func(x *operation) bool { return (x.outcomeUnknown() || inUnsyncedEpoch(x)) && !x.happenedAfter(w) })
}

// mayFollowExpiry reports whether write w may have run after setter's expiry, in a region that knew that expiry.
func (m *deletableRecord) mayFollowExpiry(w, setter *operation) bool {
	return w != setter && setter.expiryNanos != noExpiry && m.mayRunAfterExpiry(w, setter) && w.mayHaveObserved(setter)
}

// mayHaveDeletedExpired reports whether w may be its region's first write after setter's expiry. Such a write deletes
// the expired record.
func (m *deletableRecord) mayHaveDeletedExpired(w, setter *operation) bool {
	return !w.IfMatch && m.mayFollowExpiry(w, setter) &&
		!slices.ContainsFunc(m.writes, func(x *operation) bool { return w.happenedAfter(x) && m.followsExpiry(x, setter) })
}

// generationsMayHaveDiverged reports whether the record may have expired twice while the region of write w was cut off
// from another writing region. Either region's writes may then be lost.
func (m *deletableRecord) generationsMayHaveDiverged(w *operation) bool {
	return slices.ContainsFunc(m.expirySetters, func(first *operation) bool {
		return slices.ContainsFunc(m.expirySetters, func(second *operation) bool { return m.mayFollowExpiry(second, first) && m.mayFollowExpiry(w, second) }) &&
			slices.ContainsFunc(m.writes, func(x *operation) bool {
				return x != w && !w.hasObserved(x) && !x.happenedAfter(w) && m.mayDeleteExpired(x, first)
			})
	})
}

// inSameOrEarlierGeneration reports whether write w is certainly in no later generation of the record than setter is.
// Each deletion or expiry begins a new generation.
func (m *deletableRecord) inSameOrEarlierGeneration(w, setter *operation) bool {
	if w == setter || setter.happenedAfter(w) {
		return true
	}
	return !slices.ContainsFunc(m.expirySetters, func(earlier *operation) bool {
		return m.mayFollowExpiry(w, earlier) && !m.followsExpiry(setter, earlier)
	}) &&
		!(m.rules.deletionWins && slices.ContainsFunc(m.deletions, func(d *operation) bool { return w.mayHaveObserved(d) && !setter.happenedAfter(d) })) &&
		m.priorWritesAllSynced(setter) && !m.generationsMayHaveDiverged(setter)
}

// isInLaterGeneration reports whether an expiry of the record certainly lies between setter and the later write w. The
// region of w need not have applied setter.
func (m *deletableRecord) isInLaterGeneration(w, setter *operation) bool {
	return m.followsExpiry(w, setter) ||
		slices.ContainsFunc(m.expirySetters, func(known *operation) bool {
			return m.followsExpiry(w, known) && m.inSameOrEarlierGeneration(setter, known)
		})
}

// survivesExpiries reports whether write w certainly survives the expiries of all setters. An expiry does not delete
// writes that were made after the record had expired.
func (m *deletableRecord) survivesExpiries(w *operation, setters []*operation) bool {
	return len(m.writes) <= maxWritesForExpiryCheck && !slices.ContainsFunc(setters, func(setter *operation) bool { return !m.inLaterGeneration(w, setter) }) && !m.generationsMayHaveDiverged(w)
}

// isDeletedByExpiryOf reports whether setter's expiry certainly deletes write w. It returns false for a counter or set
// that may have been deleted and recreated, because recreation clears the expiry.
func (m *deletableRecord) isDeletedByExpiryOf(w, setter *operation) bool {
	removesExpiry := func(x *operation) bool {
		findsAbsent := x.Expires == "" && slices.ContainsFunc(m.deletionsAndTagRemovals, func(d *operation) bool { return d != x && x.mayHaveObserved(d) })
		return (findsAbsent || x.outcomeUnknown() || inUnsyncedEpoch(x)) && !x.happenedAfter(w) && !m.foundRecordExpired(x, setter)
	}
	return !w.outcomeUnknown() && !inUnsyncedEpoch(w) && m.inSameOrEarlierGeneration(w, setter) && (m.rules.deletionWins || !slices.ContainsFunc(m.writes, removesExpiry))
}

// certainlyExpiredWrites returns the writes whose expiry had certainly taken effect before the read s.
func (m *deletableRecord) certainlyExpiredWrites(s observation) (writes []*operation) {
	for _, setter := range m.expirySetters {
		if len(m.writes) > maxWritesForExpiryCheck || setter.expiryNanos >= s.readStart-m.maxClockSkew || !s.mustInclude(setter) || inUnsyncedEpoch(setter) {
			continue
		}
		if !m.expiryMayBeIgnored(setter) && m.latestExtendedExpiry(setter, func(rival *operation) bool { return rival.StartNanos < s.writesSentBefore }) < s.readStart-m.maxClockSkew ||
			slices.ContainsFunc(m.writes, func(w *operation) bool { return s.mustInclude(w) && m.followsExpiry(w, setter) }) {
			writes = append(writes, setter)
		}
	}
	return writes
}

// withoutExpiredWrites extends scenario f so that expired writes count as deleted too. The expiries of expiredSetters
// are known to have taken effect.
func (m *deletableRecord) withoutExpiredWrites(f deletionScenario, expiredSetters []*operation) deletionScenario {
	return func(w *operation) writeSurvival {
		if w.Kind != workload.RemoveTag && slices.ContainsFunc(expiredSetters, func(setter *operation) bool { return m.deletedByExpiry(w, setter) }) {
			return writeDeleted
		}
		return f(w)
	}
}
