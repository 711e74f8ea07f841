package position

import (
	"cmp"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region/recovery"
)

// ReportTimeout is how long a peer may send no report before it counts as unreachable. It is also how long the writer
// may be blocked before the region becomes stale (I13).
const ReportTimeout = recovery.PeerReportTimeout

// FailoverTimeout is how long a region may send no report before others may take over its handles.
const FailoverTimeout = 2 * time.Second

// Reachable reports whether the named peer has reported within ReportTimeout. It is true for a region that is not a
// peer.
func (v View) Reachable(name string) bool {
	p := v.peer(name)
	return p == nil || v.reachable(p)
}

func (v View) reachable(p *peer) bool { return v.sinceReport(p) < ReportTimeout }

// sinceReport returns the time since the last report of p or, if there was none, since the region began to wait for
// one.
func (v View) sinceReport(p *peer) time.Duration {
	if p.lastSeen.IsZero() {
		return max(0, min(v.monotonicNow.Sub(v.dataRecovery.RoundStartedAt), v.monotonicNow.Sub(p.addedAt)))
	}
	return max(0, v.monotonicNow.Sub(p.lastSeen)) // A report may have arrived after the view's time was read.
}

// isReporting reports whether p has sent a status report within ReportTimeout, with no grace period after startup.
func (v View) isReporting(p *peer) bool { return !p.lastSeen.IsZero() && v.reachable(p) }

// AcknowledgedByAllRegisteredPeers reports whether every registered peer is reachable and has sent a fresh report.
func (v View) AcknowledgedByAllRegisteredPeers() bool {
	return !v.registeredPeerMissing() && !slices.ContainsFunc(v.registeredPeers(), func(p *peer) bool { return !v.acknowledgedBy(p) })
}

// registeredPeerMissing reports whether a registered peer is unreachable, or has not reported yet.
func (v View) registeredPeerMissing() bool {
	return slices.ContainsFunc(v.peers, func(p *peer) bool { return p.registeredForRetention && !v.isReporting(p) })
}

// acknowledgedBy reports whether the last status report of peer p responds to this process's latest request for
// reports. Only such a report is known to be fresh. Any other may have been queued while this process was paused, or
// may respond to another process that uses this region's name.
func (v View) acknowledgedBy(p *peer) bool {
	echo := p.lastReport.Echoes[v.self]
	return echo.Instance == v.instanceID && echo.FreshnessRound >= v.dataRecovery.ReportRound
}

// peersYetToAcknowledge returns the registered peers that have not responded to the latest request for status reports.
// If no peer is registered, every peer counts, because this region was probably the isolated one.
func (v View) peersYetToAcknowledge() []string {
	none := len(v.registeredPeers()) == 0
	return peerNames(v.peersWhere(func(p *peer) bool { return (p.registeredForRetention || none) && !v.acknowledgedBy(p) }))
}

// doneWaitingForPeers reports whether every registered peer has responded to this region's latest request for status
// reports, or the request has timed out.
func (v View) doneWaitingForPeers() bool {
	return !v.dataRecovery.AwaitsPeers(v.peersYetToAcknowledge(), v.monotonicNow)
}

// RoutesTo returns the regions through which a request can reach the named region, best first: that region itself
// unless it is unreachable, and the peers that receive its reports.
func (v View) RoutesTo(name string) []string {
	p, ways := v.peer(name), v.peersThatReach(name)
	switch {
	case p == nil: // The region is not in topology.yaml, so its address is unknown.
	case v.sinceReport(p) < FailoverTimeout:
		ways = slices.Insert(ways, 0, name)
	case v.reachable(p):
		ways = append(ways, name)
	}
	return ways
}

// peersThatReach returns the peers that have recently received a report from the named region, nearest first.
func (v View) peersThatReach(name string) []string {
	near := v.peersWhere(func(p *peer) bool {
		echo, received := p.lastReport.Echoes[name]
		return p.name != name && v.isReporting(p) && v.sinceReport(p) < FailoverTimeout && received && p.lastReport.SentAt.Sub(echo.ReceivedAt) < FailoverTimeout
	})
	slices.SortStableFunc(near, func(a, b *peer) int { return cmp.Compare(a.clock.rtt, b.clock.rtt) })
	return peerNames(near)
}
