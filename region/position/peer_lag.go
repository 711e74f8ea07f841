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
}

func (l *peerLag) recordHead(local *LocalState) {
	if samples := l.unapplied.samples; len(samples) == 0 || time.Since(samples[len(samples)-1].observedAt) > ownHeadSampleInterval {
		l.unapplied.add(local.Origin, local.Head.Seq, time.Now())
	}
}

// recordReport takes a report that was in transit for the given time. That time is no lag: on a congested link, reports
// queue behind the peer's own entries.
func (l *peerLag) recordReport(r *region.Report, local *LocalState, now time.Time, inTransit time.Duration) {
	applied := r.Applied[local.Origin]
	if l.unapplied = l.unapplied.samplesAfter(local.Origin, applied); applied == l.applied {
		return
	}
	l.applied, l.advancedAt, l.age = applied, now, 0
	if len(l.unapplied.samples) > 0 {
		l.age = max(0, now.Sub(l.unapplied.samples[0].observedAt)-inTransit)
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
