package audit

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/pangea-db/pangea/gen/workload"
)

// noExpiry is the expiry time of a record without a TTL.
const noExpiry = math.MaxInt64

// nearExpiryMargin is how early an expiry may take effect when a write recreates a deleted record. See expiry property
// 4 in docs/guarantees.md.
const nearExpiryMargin = 500 * time.Millisecond

// parseExpiry parses the operation's X-Expires header and converts it to an offset from started, the start of the
// history.
func (o *operation) parseExpiry(started time.Time) error {
	if o.expiryNanos = noExpiry; o.Expires == "" || o.Expires == "never" {
		return nil
	}
	end, err := time.Parse(time.RFC3339, o.Expires)
	if err != nil {
		return fmt.Errorf("its X-Expires: %w", err)
	}
	o.expiresAt, o.expiryNanos = end, int64(end.Sub(started))
	return nil
}

// markWritesPastExpiry marks the writes that may have arrived after their own expiry time. If the record already had
// that same expiry, a region acknowledges such a write without logging it (decision 039).
func markWritesPastExpiry(ops []*operation, skew time.Duration) {
	type expiry struct {
		record valueID
		at     int64
	}
	setters := map[expiry][]*operation{}
	for _, o := range ops {
		if o.mayHaveWritten() && o.Expires != "" && o.expiryNanos != noExpiry {
			key := expiry{o.recordID(), o.expiryNanos}
			setters[key] = append(setters[key], o)
		}
	}
	for _, same := range setters {
		for _, w := range same {
			w.mayBePastExpiry = w.EndNanos+int64(skew) >= w.expiryNanos && slices.ContainsFunc(same, func(x *operation) bool { return x != w && w.mayHaveObserved(x) })
		}
	}
}

// possiblyExpiredWrites returns the writes whose expiry may have taken effect before the read s.
func (m *deletableRecord) possiblyExpiredWrites(s observation) (writes []*operation) {
	for _, setter := range m.expirySetters {
		if setter.StartNanos < s.writesSentBefore && setter.expiryNanos <= s.readEnd+m.maxClockSkew && !m.expiryReplacedInTime(setter, s) {
			writes = append(writes, setter)
		}
	}
	return writes
}

// expiryReplacedInTime reports whether setter's expiry was certainly replaced before it could take effect. Garbage
// collection waits for a replacement to replicate, but client writes do not. So every write after the old expiry time
// must have seen the replacement, unless it only removes.
func (m *deletableRecord) expiryReplacedInTime(setter *operation, s observation) bool {
	replacing := m.expiryReplacements(setter)
	if inUnsyncedEpoch(setter) || !slices.ContainsFunc(replacing, func(x *operation) bool { return s.mustInclude(x) && !m.mayRunAfterExpiry(x, setter) }) {
		return false
	}
	return !slices.ContainsFunc(slices.Concat(m.writes, m.deletions), func(w *operation) bool {
		mayDelete := !w.IfMatch && (w.producesEvent() || m.mayRunAfterExpiry(w, w))
		return w != setter && mayDelete && w.StartNanos < s.writesSentBefore && m.mayRunAfterExpiry(w, setter) && w.mayHaveObserved(setter) && !slices.ContainsFunc(replacing, w.happenedAfter)
	})
}

// expiryReplacements returns the writes that replace or remove the expiry written by setter. For a counter or a set, a
// deletion keeps the expiry, and the write that recreates the record removes it.
func (m *deletableRecord) expiryReplacements(setter *operation) []*operation {
	others := m.deletions
	if !m.rules.deletionWins {
		others = m.recreatingWrites
	}
	return slices.DeleteFunc(slices.Concat(m.expirySetters, others), func(x *operation) bool { return !x.happenedAfter(setter) })
}

// isRecreatedBy reports whether a write certainly found the record deleted.
func (m *deletableRecord) isRecreatedBy(w *operation) bool {
	return slices.ContainsFunc(m.deletions, func(d *operation) bool {
		return w.happenedAfter(d) && !slices.ContainsFunc(m.writes, func(x *operation) bool { return x != w && w.mayHaveObserved(x) && !d.hasObserved(x) })
	})
}

// mayRunAfterExpiry reports whether write w may have run after setter's expiry time, allowing for clock skew.
func (m *deletableRecord) mayRunAfterExpiry(w, setter *operation) bool {
	return w.outcomeUnknown() || w.EndNanos+m.maxClockSkew >= setter.expiryNanos
}

// findRecreationsNearExpiry returns the writes that may have recreated a deleted counter or set just before its old
// expiry. Such a write makes the old record expire early, which can discard concurrent writes.
func (m *deletableRecord) findRecreationsNearExpiry() []*operation {
	return slices.DeleteFunc(slices.Clone(m.writes), func(w *operation) bool {
		return w.IfMatch || w.Kind == workload.RemoveTag || !slices.ContainsFunc(m.expirySetters, func(setter *operation) bool {
			near := !m.mayRunAfterExpiry(w, setter) && w.EndNanos+m.maxClockSkew+int64(nearExpiryMargin) >= setter.expiryNanos
			return near && w.mayHaveObserved(setter) && (w.expiryNanos > setter.expiryNanos || m.mayRunAfterExpiry(w, w)) &&
				slices.ContainsFunc(m.deletionsAndTagRemovals, func(d *operation) bool { return w.mayHaveObserved(d) && d.mayHaveObserved(setter) })
		})
	})
}

// expiryMayBeIgnored reports whether the region may have ignored the expiry that the write w carries. That happens if
// the record had already expired and the new expiry was in the past too.
func (m *deletableRecord) expiryMayBeIgnored(w *operation) bool {
	return m.mayRunAfterExpiry(w, w) && slices.ContainsFunc(m.expirySetters, func(other *operation) bool {
		return other != w && m.mayRunAfterExpiry(w, other) && w.mayHaveObserved(other)
	})
}

// mustHaveExpired reports whether the record certainly expired before the read s, in scenario f. That is so if setter's
// expiry had passed and no other write can have replaced it.
func (m *deletableRecord) mustHaveExpired(setter *operation, s observation, f deletionScenario) bool {
	if !s.mustInclude(setter) || setter.expiryNanos >= s.readStart-m.maxClockSkew || f(setter) != writeSurvives || m.expiryMayBeIgnored(setter) {
		return false
	}
	return !slices.ContainsFunc(m.expirySetters, func(rival *operation) bool {
		return rival != setter && rival.StartNanos < s.writesSentBefore && !setter.happenedAfter(rival) && f(rival) != writeDeleted
	})
}

// checkExpiry checks the expiry time in a response. An absent record must show no expiry, and a recreated record must
// not show the expiry of the deleted one.
func (m *deletableRecord) checkExpiry(f deletionScenario, a *responseBody, s observation) *mismatch {
	if a.Expires.IsZero() || m.maxClockSkew >= int64(UnboundedClockSkew) {
		return nil
	}
	left := func(w *operation) bool {
		return w.Kind != workload.RemoveTag && w.StartNanos < s.writesSentBefore && f(w) != writeDeleted
	}
	if len(a.Value)+len(a.Tags)+len(a.Text) == 0 || !slices.ContainsFunc(m.writes, left) {
		return &mismatch{text: fmt.Sprintf("shows the expiry %v of an absent record", a.Expires)}
	}
	if !slices.ContainsFunc(m.expirySetters, func(setter *operation) bool {
		return setter.expiresAt.Sub(a.Expires).Abs() < time.Millisecond && setter.expiryNanos >= s.readStart-m.maxClockSkew &&
			(inUnsyncedEpoch(setter) || !slices.ContainsFunc(m.expiryReplacements(setter), s.mustInclude))
	}) {
		return &mismatch{text: fmt.Sprintf("shows the expiry %v, which nobody wrote, or which was replaced or has passed", a.Expires)}
	}
	return nil
}

// mayExpireDuring reports whether the record may have expired during the read s. The receiver may be nil.
func (m *deletableRecord) mayExpireDuring(s observation) bool {
	return m != nil && slices.ContainsFunc(m.expirySetters, func(setter *operation) bool {
		return setter.expiryNanos >= s.readStart-m.maxClockSkew && setter.expiryNanos <= s.readEnd+m.maxClockSkew
	})
}
