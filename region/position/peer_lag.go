package position

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
)

const (
	// ownHeadSampleInterval is the resolution of a peer's lag.
	ownHeadSampleInterval = 50 * time.Millisecond
	// peerProgressTimeout is how long a peer that applies nothing of this region's log still counts as healthy.
	peerProgressTimeout = 2 * time.Second
)

// peerLag measures how far a peer is behind this region's log.
type peerLag struct {
	unapplied  logHeadHistory // when this region wrote the entries that the peer has not applied
	applied    uint64         // the last entry that the peer has reported as applied
	advancedAt time.Time      // when applied last rose
	age        time.Duration  // the age of the oldest unapplied entry when the peer sent that report

	reportDelay oneWayDelay
}

// oneWayDelay measures how long a peer's reports queue on its link to this region, behind its own entries. That time is no
// lag of the peer. As in LEDBAT (RFC 6817), it is the excess over the smallest delay, from which the clocks' offset cancels.
type oneWayDelay struct {
	base       time.Duration // the smallest delay, including the offset
	measuredAt time.Time
}

// baseDelayDrift is the rate at which oneWayDelay.base may rise, in seconds per second, because clocks drift.
const baseDelayDrift = 50e-6

func (d *oneWayDelay) measureQueueing(r *region.Report, self string, receivedAt time.Time) time.Duration {
	rtt, ok := roundTripOf(*r, self, receivedAt)
	if !ok {
		return 0
	}
	delay := receivedAt.Sub(r.SentAt.Round(0))
	drifted := d.base + time.Duration(baseDelayDrift*float64(time.Since(d.measuredAt)))
	if d.measuredAt.IsZero() || delay < drifted || delay-drifted > rtt { // An excess over the round trip is a step of a clock.
		drifted = delay
	}
	d.base, d.measuredAt = drifted, time.Now()
	return delay - d.base
}

func (l *peerLag) recordHead(local *LocalState) {
	if samples := l.unapplied.samples; len(samples) == 0 || time.Since(samples[len(samples)-1].observedAt) > ownHeadSampleInterval {
		l.unapplied.add(local.Origin, local.Head.Seq, time.Now())
	}
}

// recordReport takes a report that has just arrived. receivedAt is that time by the region's clock.
func (l *peerLag) recordReport(r *region.Report, local *LocalState, now, receivedAt time.Time) {
	queued := l.reportDelay.measureQueueing(r, local.Origin.Region, receivedAt)
	applied := r.Applied[local.Origin]
	if l.unapplied = l.unapplied.samplesAfter(local.Origin, applied); applied == l.applied {
		return
	}
	l.applied, l.advancedAt, l.age = applied, now, 0
	if len(l.unapplied.samples) > 0 {
		l.age = max(0, now.Sub(l.unapplied.samples[0].observedAt)-queued)
	}
}

// LagOfHealthyPeers returns how far the slowest peer that serves clients is behind this region's log. It ignores a peer
// that applies nothing, because it is unreachable, full, blocked or installing a snapshot. It also ignores a peer that
// waits for the entries of a third region, because writing less here would not make those arrive sooner.
func (v View) LagOfHealthyPeers() (lag time.Duration) {
	for _, p := range v.peers {
		if slices.Contains(p.lastReport.LogsAwaitingDeps, v.local.Origin) {
			continue
		}
		if p.lastReport.Ready && v.monotonicNow.Sub(p.lag.advancedAt) < peerProgressTimeout {
			lag = max(lag, p.lag.age)
		}
	}
	return lag
}
