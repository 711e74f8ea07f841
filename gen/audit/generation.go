package audit

import (
	"slices"

	"github.com/pangea-db/pangea/gen/workload"
)

// This file judges a record that may expire many times. Each expiry begins a generation, which no response names. So the functions
// here report only what follows from vectors and times, and return false when in doubt.

// maxWrites bounds the writes of a record whose generations are judged, as the time for that is cubic.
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
type generations struct{ foundExpired, beganAfter, mayEnd, escapes, expiresWith relation }

func (m *mortal) memoize() {
	m.generations = generations{
		memoize(m.didFindExpired), memoize(m.didBeginAfter), memoize(m.mayHaveEnded), memoize(m.doesEscape), memoize(m.doesExpireWith),
	}
}

// horizon returns the latest time at which the generation of a setter may expire, given the other setters that may be visible.
// A setter that found the record expired is no extension.
func (m *mortal) horizon(setter *operation, visible func(*operation) bool) int64 {
	horizon := setter.ends
	for grown := true; grown && horizon != never; {
		grown = false
		for _, rival := range m.setters {
			tooLate := rival.Start-m.skew > horizon && rival.knew(setter)
			if rival.ends > horizon && !tooLate && !setter.knew(rival) && visible(rival) {
				horizon, grown = rival.ends, true
			}
		}
	}
	return horizon
}

// didFindExpired reports whether the region of w had a setter, and each expiry of that generation which it may have had was past.
func (m *mortal) didFindExpired(w, setter *operation) bool {
	return w.Start-m.skew > setter.ends && w.knew(setter) && !unmet(setter) &&
		w.Start-m.skew > m.horizon(setter, func(rival *operation) bool { return rival != w && w.mayKnow(rival) })
}

// didBeginAfter reports whether w is in a later generation than a setter because that has expired, and not because of a deletion.
func (m *mortal) didBeginAfter(w, setter *operation) bool {
	return m.foundExpired(w, setter) && m.isRegular(w) &&
		!slices.ContainsFunc(m.removals, func(d *operation) bool { return !setter.saw(d) && !d.knew(w) })
}

// isRegular reports whether no write of an unmet epoch, whose deletions begin no generation, may precede w or be concurrent.
func (m *mortal) isRegular(w *operation) bool {
	return !slices.ContainsFunc(m.writes, func(x *operation) bool { return (x.open() || unmet(x)) && !x.knew(w) })
}

// mayFollow reports whether w may be in a later generation than a setter because that has expired.
func (m *mortal) mayFollow(w, setter *operation) bool {
	return w != setter && setter.ends != never && m.mayBeLate(w, setter) && w.mayKnow(setter)
}

// mayHaveEnded reports whether w itself may have made the deletion for the expiry of a setter.
func (m *mortal) mayHaveEnded(w, setter *operation) bool {
	return !w.IfMatch && m.mayFollow(w, setter) &&
		!slices.ContainsFunc(m.writes, func(x *operation) bool { return w.knew(x) && m.beganAfter(x, setter) })
}

// mayBeApart reports whether the region of w may have been apart from another one for more than a generation. The record of either
// may then be lost.
func (m *mortal) mayBeApart(w *operation) bool {
	return slices.ContainsFunc(m.setters, func(first *operation) bool {
		return slices.ContainsFunc(m.setters, func(second *operation) bool { return m.mayFollow(second, first) && m.mayFollow(w, second) }) &&
			slices.ContainsFunc(m.writes, func(x *operation) bool { return x != w && !w.saw(x) && !x.knew(w) && m.mayEnd(x, first) })
	})
}

// isNotAfter reports whether w is in the generation of a setter, or in an earlier one.
func (m *mortal) isNotAfter(w, setter *operation) bool {
	if w == setter || setter.knew(w) {
		return true
	}
	return !slices.ContainsFunc(m.setters, func(earlier *operation) bool { return m.mayFollow(w, earlier) && !m.beganAfter(setter, earlier) }) &&
		!(m.rules.lives && slices.ContainsFunc(m.deletions, func(d *operation) bool { return w.mayKnow(d) && !setter.knew(d) })) &&
		m.isRegular(setter) && !m.mayBeApart(setter)
}

// doesEscape reports whether w is in a later generation than a setter, which its region need not have known.
func (m *mortal) doesEscape(w, setter *operation) bool {
	return m.beganAfter(w, setter) ||
		slices.ContainsFunc(m.setters, func(known *operation) bool { return m.beganAfter(w, known) && m.isNotAfter(setter, known) })
}

// survives reports whether none of some expiries ends w: a new record is not ended by an expiry of the old one.
func (m *mortal) survives(w *operation, ends []*operation) bool {
	return len(m.writes) <= maxWrites && !slices.ContainsFunc(ends, func(setter *operation) bool { return !m.escapes(w, setter) }) && !m.mayBeApart(w)
}

// doesExpireWith reports whether w is gone once the generation of a setter has expired. The deletion of a counter or a set leaves the expiry
// for what survives, but a write that finds the record absent removes it.
func (m *mortal) doesExpireWith(w, setter *operation) bool {
	removesExpiry := func(x *operation) bool {
		findsAbsent := x.Expires == "" && slices.ContainsFunc(m.removals, func(d *operation) bool { return d != x && x.mayKnow(d) })
		return (findsAbsent || x.open() || unmet(x)) && !x.knew(w) && !m.foundExpired(x, setter)
	}
	return !w.open() && !unmet(w) && m.isNotAfter(w, setter) && (m.rules.lives || !slices.ContainsFunc(m.writes, removesExpiry))
}

// expired returns the setters whose generation has certainly expired in a sight.
func (m *mortal) expired(s sight) (some []*operation) {
	for _, setter := range m.setters {
		if len(m.writes) > maxWrites || setter.ends >= s.from-m.skew || !s.has(setter) || unmet(setter) {
			continue
		}
		if !m.mayBeVoid(setter) && m.horizon(setter, func(rival *operation) bool { return rival.Start < s.until }) < s.from-m.skew ||
			slices.ContainsFunc(m.writes, func(w *operation) bool { return s.has(w) && m.beganAfter(w, setter) }) {
			some = append(some, setter)
		}
	}
	return some
}

// without returns f without the writes that have expired with some setters: expired data stays expired.
func (m *mortal) without(f fate, expired []*operation) fate {
	return func(w *operation) standing {
		if w.Kind != workload.Remove && slices.ContainsFunc(expired, func(setter *operation) bool { return m.expiresWith(w, setter) }) {
			return taken
		}
		return f(w)
	}
}
