package position

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// writtenUntil is a time before which a ready peer has committed, and counted in r, every write that it has stamped. A write that is under
// way has a stamp from after the writer's last beat, which is at most Silence ago. The time has passed by the clocks of both regions,
// so one clock that is ahead does not raise it. It is zero if the peer has not heard this region.
func writtenUntil(r region.Report, self string) time.Time {
	asked := r.Echoes[self].SentAt
	if asked.IsZero() {
		return time.Time{}
	}
	return earlier(asked, r.SentAt.Add(-Silence-readyFor))
}

// begunBefore is a moment by this region's monotonic clock: the last report of a ready peer counts every write that the peer began
// before it. Unlike writtenUntil it uses only differences of the peer's clock, which may be wrong. It is zero if the peer has not heard
// this region.
func (v View) begunBefore(p *peer) time.Time {
	r, echo := &p.report, p.report.Echoes[v.self]
	if p.madeAfter.IsZero() || echo.SentAt.IsZero() {
		return time.Time{}
	}
	sinceBeat := Silence + readyFor // the most of a ready region, for builds that do not report it
	if !r.Beat.IsZero() {
		sinceBeat = r.SentAt.Sub(r.Beat)
	}
	sinceMade := max(0, v.at.Sub(p.madeAfter)-r.SentAt.Sub(echo.ReceivedAt))
	return v.at.Add(-sinceMade - sinceBeat)
}

func earlier(a, b time.Time) time.Time {
	if b.Round(0).Before(a) { // by the wall clock
		return b
	}
	return a
}

// Completeness says up to when the writes of each region are applied here. It rises with the reports of a peer, so also while that
// writes nothing. Call it only when Local is not nil.
func (v View) Completeness() region.Completeness {
	c := region.Completeness{Applied: v.local.Applied, Until: map[string]time.Time{v.self: v.ownUntil()}}
	for _, p := range v.peers {
		c.Until[p.name] = p.stable.settledUntil
	}
	for name := range v.removed {
		if !v.Departed(name) {
			c.Leaving = append(c.Leaving, name)
		}
	}
	return c
}

// ownUntil is the writer's last beat, or zero if the database may lack something that this region has written.
func (v View) ownUntil() time.Time {
	l := v.local
	lacks := func(p *peer) bool { return !v.answers(p) || !l.Applied.Covers(v.formerLogs(p.report.Stored)) }
	if l.Log != recovery.Verified || l.Doubt != region.NoDoubt ||
		!l.Applied.Covers(v.formerLogs(l.Stored)) || slices.ContainsFunc(v.peers, lacks) {
		return time.Time{}
	}
	return earlier(v.clock, v.WorldClock()).Add(-v.at.Sub(v.heartbeat)).Truncate(time.Millisecond) // as stamps are
}
