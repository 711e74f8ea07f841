package position

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// reportTimestampWatermark returns a time such that a ready peer's report r includes all of its writes with earlier
// timestamps, or zero if unknown. It subtracts ReportTimeout, the maximum age of a write still in progress. The time
// has passed on both regions' clocks, so one fast clock cannot raise it.
func reportTimestampWatermark(r region.Report, self string) time.Time {
	asked := r.Echoes[self].SentAt
	if asked.IsZero() {
		return time.Time{}
	}
	return earlierTime(asked, r.SentAt.Add(-ReportTimeout-readinessTTL))
}

// reportWriteStartWatermark returns a local time such that the ready peer's last report includes every write that the
// peer began earlier, or zero if unknown. It uses only durations from the peer's clock, so skew does no harm.
func (v View) reportWriteStartWatermark(p *peer) time.Time {
	r, echo := &p.lastReport, p.lastReport.Echoes[v.self]
	if p.lastReportCreatedAfter.IsZero() || echo.SentAt.IsZero() {
		return time.Time{}
	}
	sinceBeat := ReportTimeout + readinessTTL // Older builds do not report their writer's last heartbeat, so assume its maximum age.
	if !r.Heartbeat.IsZero() {
		sinceBeat = r.SentAt.Sub(r.Heartbeat)
	}
	sinceMade := max(0, v.monotonicNow.Sub(p.lastReportCreatedAfter)-r.SentAt.Sub(echo.ReceivedAt))
	return v.monotonicNow.Add(-sinceMade - sinceBeat)
}

func earlierTime(a, b time.Time) time.Time {
	if b.Round(0).Before(a) { // Round(0) makes the comparison use the wall clock.
		return b
	}
	return a
}

// WriteWatermarks returns, for each region, the time up to which its writes are applied here. The times advance with every
// status report, even if the peer writes nothing. It must not be called before the database is open.
func (v View) WriteWatermarks() region.WriteWatermarks {
	c := region.WriteWatermarks{Applied: v.local.Applied, CompleteUntil: map[string]time.Time{v.self: v.ownWriteWatermark()}}
	for _, p := range v.peers {
		c.CompleteUntil[p.name] = p.stability.stableTimestampWatermark
	}
	for name := range v.removedRegionLogs {
		if !v.FullyRemoved(name) {
			c.LeavingRegions = append(c.LeavingRegions, name)
		}
	}
	return c
}

// ownWriteWatermark returns the time up to which this region's own writes are all in its database: the writer's last
// heartbeat. It returns zero if the database may have lost a write.
func (v View) ownWriteWatermark() time.Time {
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
