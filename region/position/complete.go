package position

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// coversStampsBefore returns a cutoff time: the log head in r, a ready peer's status report, includes all of that peer's
// writes with earlier timestamps. It returns zero if the peer has received no report from the region self.
//
// A write in progress got its timestamp after the last heartbeat of the peer's writer, which is at most ReportTimeout
// old. The cutoff has passed on the clocks of both regions, so one fast clock cannot raise it.
func coversStampsBefore(r region.Report, self string) time.Time {
	asked := r.Echoes[self].SentAt
	if asked.IsZero() {
		return time.Time{}
	}
	return earlierTime(asked, r.SentAt.Add(-ReportTimeout-readinessTTL))
}

// coversWritesBegunBefore returns a cutoff time on this region's monotonic clock: the last status report of the ready peer p
// includes every write that the peer began earlier. It returns zero if the peer has received no report from this
// region.
//
// The result is correct even if the peer's clock is set wrongly, because only intervals on that clock are used.
func (v View) coversWritesBegunBefore(p *peer) time.Time {
	r, echo := &p.lastReport, p.lastReport.Echoes[v.self]
	if p.reportMadeAfter.IsZero() || echo.SentAt.IsZero() {
		return time.Time{}
	}
	sinceBeat := ReportTimeout + readinessTTL // Older builds do not report their writer's last heartbeat, so assume its maximum age.
	if !r.Heartbeat.IsZero() {
		sinceBeat = r.SentAt.Sub(r.Heartbeat)
	}
	sinceMade := max(0, v.monotonicNow.Sub(p.reportMadeAfter)-r.SentAt.Sub(echo.ReceivedAt))
	return v.monotonicNow.Add(-sinceMade - sinceBeat)
}

func earlierTime(a, b time.Time) time.Time {
	if b.Round(0).Before(a) { // Round(0) makes the comparison use the wall clock.
		return b
	}
	return a
}

// Completeness returns, for each region, the time up to which its writes are applied here. The times advance with every
// status report, even if the peer writes nothing. It must not be called before the database is open.
func (v View) Completeness() region.WriteWatermarks {
	c := region.WriteWatermarks{Applied: v.local.Applied, CompleteUntil: map[string]time.Time{v.self: v.ownWritesCompleteUntil()}}
	for _, p := range v.peers {
		c.CompleteUntil[p.name] = p.stability.stableStampsBefore
	}
	for name := range v.removedRegionLogs {
		if !v.FullyRemoved(name) {
			c.LeavingRegions = append(c.LeavingRegions, name)
		}
	}
	return c
}

// ownWritesCompleteUntil returns the time of the writer's last heartbeat, or zero if the database may lack a write of
// this region.
func (v View) ownWritesCompleteUntil() time.Time {
	l := v.local
	lacks := func(p *peer) bool {
		return !v.acknowledgedBy(p) || !l.Applied.Covers(v.ownEndedLogs(p.lastReport.Stored))
	}
	if l.OwnLogState != recovery.Verified || l.RollbackSuspicion != region.NoSuspicion ||
		!l.Applied.Covers(v.ownEndedLogs(l.Stored)) || slices.ContainsFunc(v.peers, lacks) {
		return time.Time{}
	}
	return earlierTime(v.regionClockNow, v.MedianClockTime()).Add(-v.monotonicNow.Sub(v.lastWriterHeartbeat)).Truncate(time.Millisecond) // Write timestamps have millisecond precision.
}
