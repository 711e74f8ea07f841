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
const maxWritesForExpiryCheck = 300

// operationRelation is a memoized predicate of two operations.
type operationRelation func(a, b *operation) bool

func memoize(compute operationRelation) operationRelation {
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
type expiryRelations struct{ foundRecordExpired, followsExpiry, mayDeleteExpired, inLaterGeneration, expiresWithWrite operationRelation }

func (m *deletableRecord) memoizeExpiryRelations() {
	m.expiryRelations = expiryRelations{
		memoize(m.writeFoundRecordExpired), memoize(m.writeFollowsExpiry), memoize(m.mayHaveDeletedExpired), memoize(m.isInLaterGeneration), memoize(m.writeExpiresWith),
	}
}

// latestExpiry returns the latest time to which other writes may have extended the expiry set by the write setter. Only
// writes for which visible returns true count. A write that found the record already expired extends nothing.
func (m *deletableRecord) latestExpiry(setter *operation, visible func(*operation) bool) int64 {
	horizon := setter.expiryNanos
	for grown := true; grown && horizon != noExpiry; {
		grown = false
		for _, rival := range m.expirySetters {
			tooLate := rival.StartNanos-m.maxClockSkew > horizon && rival.happenedAfter(setter)
			if rival.expiryNanos > horizon && !tooLate && !setter.happenedAfter(rival) && visible(rival) {
				horizon, grown = rival.expiryNanos, true
			}
		}
	}
	return horizon
}

// writeFoundRecordExpired reports whether the write w certainly found the record expired. That is so if its region had
// applied the write setter, and both the expiry set there and every extension that the region could have known had
// passed.
func (m *deletableRecord) writeFoundRecordExpired(w, setter *operation) bool {
	return w.StartNanos-m.maxClockSkew > setter.expiryNanos && w.happenedAfter(setter) && !inUnsyncedEpoch(setter) &&
		w.StartNanos-m.maxClockSkew > m.latestExpiry(setter, func(rival *operation) bool { return rival != w && w.mayHaveObserved(rival) })
}

// writeFollowsExpiry reports whether the write w certainly belongs to a new generation (lifetime) of the record that
// began because the expiry set by the write setter had passed. It is false if a client's deletion may have intervened.
func (m *deletableRecord) writeFollowsExpiry(w, setter *operation) bool {
	return m.foundRecordExpired(w, setter) && m.priorWritesAllSynced(w) &&
		!slices.ContainsFunc(m.deletionsAndTagRemovals, func(d *operation) bool { return !setter.hasObserved(d) && !d.happenedAfter(w) })
}

// priorWritesAllSynced reports whether every write before, or concurrent with, the write w came from a region that had
// synced with a peer. Only then does a deletion reliably begin a new generation (lifetime) of the record.
func (m *deletableRecord) priorWritesAllSynced(w *operation) bool {
	return !slices.ContainsFunc(m.writes, func(x *operation) bool { return (x.outcomeUnknown() || inUnsyncedEpoch(x)) && !x.happenedAfter(w) })
}

// mayFollowExpiry reports whether the write w may have seen the expiry set by the write setter and found it passed. If
// so, w may belong to a later generation (lifetime) of the record.
func (m *deletableRecord) mayFollowExpiry(w, setter *operation) bool {
	return w != setter && setter.expiryNanos != noExpiry && m.mayRunAfterExpiry(w, setter) && w.mayHaveObserved(setter)
}

// mayHaveDeletedExpired reports whether the write w may have deleted the expired record, as the first write in its
// region after the expiry set by the write setter.
func (m *deletableRecord) mayHaveDeletedExpired(w, setter *operation) bool {
	return !w.IfMatch && m.mayFollowExpiry(w, setter) &&
		!slices.ContainsFunc(m.writes, func(x *operation) bool { return w.happenedAfter(x) && m.followsExpiry(x, setter) })
}

// generationsMayHaveDiverged reports whether the region of the write w may have been partitioned from another writing
// region while the record expired more than once. The writes of either region may then be lost.
func (m *deletableRecord) generationsMayHaveDiverged(w *operation) bool {
	return slices.ContainsFunc(m.expirySetters, func(first *operation) bool {
		return slices.ContainsFunc(m.expirySetters, func(second *operation) bool { return m.mayFollowExpiry(second, first) && m.mayFollowExpiry(w, second) }) &&
			slices.ContainsFunc(m.writes, func(x *operation) bool {
				return x != w && !w.hasObserved(x) && !x.happenedAfter(w) && m.mayDeleteExpired(x, first)
			})
	})
}

// inSameOrEarlierGeneration reports whether the write w certainly belongs to the same generation of the record as the
// write setter, or to an earlier one. A generation is the record's lifetime between two deletions or expiries.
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

// isInLaterGeneration reports whether the write w certainly belongs to a later generation (lifetime) of the record than
// the write setter. That can be so even if the region of w had not applied setter.
func (m *deletableRecord) isInLaterGeneration(w, setter *operation) bool {
	return m.followsExpiry(w, setter) ||
		slices.ContainsFunc(m.expirySetters, func(known *operation) bool {
			return m.followsExpiry(w, known) && m.inSameOrEarlierGeneration(setter, known)
		})
}

// survivesExpiries reports whether the write w certainly outlasts the expiries set by all writes in ends. It does if it
// was made after the record had expired, because an old expiry does not delete the recreated record.
func (m *deletableRecord) survivesExpiries(w *operation, ends []*operation) bool {
	return len(m.writes) <= maxWritesForExpiryCheck && !slices.ContainsFunc(ends, func(setter *operation) bool { return !m.inLaterGeneration(w, setter) }) && !m.generationsMayHaveDiverged(w)
}

// writeExpiresWith reports whether the write w is certainly gone once the expiry set by the write setter has taken
// effect. For a counter or a set, that is uncertain if another write may have recreated the deleted record, because
// recreating it clears the expiry.
func (m *deletableRecord) writeExpiresWith(w, setter *operation) bool {
	removesExpiry := func(x *operation) bool {
		findsAbsent := x.Expires == "" && slices.ContainsFunc(m.deletionsAndTagRemovals, func(d *operation) bool { return d != x && x.mayHaveObserved(d) })
		return (findsAbsent || x.outcomeUnknown() || inUnsyncedEpoch(x)) && !x.happenedAfter(w) && !m.foundRecordExpired(x, setter)
	}
	return !w.outcomeUnknown() && !inUnsyncedEpoch(w) && m.inSameOrEarlierGeneration(w, setter) && (m.rules.deletionWins || !slices.ContainsFunc(m.writes, removesExpiry))
}

// certainlyExpiredWrites returns the writes that set an expiry which had certainly taken effect by the time of the read
// described by s.
func (m *deletableRecord) certainlyExpiredWrites(s observation) (some []*operation) {
	for _, setter := range m.expirySetters {
		if len(m.writes) > maxWritesForExpiryCheck || setter.expiryNanos >= s.readStart-m.maxClockSkew || !s.mustInclude(setter) || inUnsyncedEpoch(setter) {
			continue
		}
		if !m.expiryMayBeIgnored(setter) && m.latestExpiry(setter, func(rival *operation) bool { return rival.StartNanos < s.writesSentBefore }) < s.readStart-m.maxClockSkew ||
			slices.ContainsFunc(m.writes, func(w *operation) bool { return s.mustInclude(w) && m.followsExpiry(w, setter) }) {
			some = append(some, setter)
		}
	}
	return some
}

// withoutExpiredWrites returns a variant of the scenario f that also treats expired writes as deleted, because expired
// data must not reappear. The parameter expired lists the writes whose expiries have taken effect.
func (m *deletableRecord) withoutExpiredWrites(f deletionScenario, expired []*operation) deletionScenario {
	return func(w *operation) writeSurvival {
		if w.Kind != workload.RemoveTag && slices.ContainsFunc(expired, func(setter *operation) bool { return m.expiresWithWrite(w, setter) }) {
			return writeDeleted
		}
		return f(w)
	}
}
