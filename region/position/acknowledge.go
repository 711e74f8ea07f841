package position

import (
	"slices"

	"github.com/pangea-db/pangea/region"
)

// deliveryTracker tracks the batches of log entries that were received from peers and are not in the database yet.
//
// A restarted peer asks how much of its log this region stores (I14). This region responds only after the earlier
// batches are stored or refused. Otherwise the peer could reuse the sequence numbers in those batches.
type deliveryTracker struct {
	numBegun      uint64
	inProgressIDs []uint64 // the serial numbers of the received batches of entries that are still being stored, ascending
	commitInDoubt bool     // whether a commit of peers' entries has an unknown outcome
}

// allEndedUpTo reports whether the first n deliveries (batches of entries received from peers) have all been stored or
// refused.
func (r *deliveryTracker) allEndedUpTo(n uint64) bool {
	return !r.commitInDoubt && (len(r.inProgressIDs) == 0 || r.inProgressIDs[0] > n)
}

// reportRoundID identifies a round, in which a peer asks all regions for fresh status reports. It consists of the peer's
// process ID and a counter.
type reportRoundID struct {
	instance string
	round    uint64
}

func reportRoundOf(r region.Report) reportRoundID { return reportRoundID{r.Instance, r.FreshnessRound} }

// mayAcknowledgeReportRound reports whether this region may acknowledge the latest request of peer p for fresh status reports. It
// may once all entries received before that request are stored or refused.
func (v View) mayAcknowledgeReportRound(p *peer) bool {
	return v.deliveries.allEndedUpTo(p.deliveryCountAtReportRequest)
}

// owesAcknowledgement reports whether a peer is waiting for a status report that this region can send now.
func (v View) owesAcknowledgement() bool {
	return slices.ContainsFunc(v.voters(), func(p *peer) bool {
		return !p.lastSeen.IsZero() && (p.lastAcknowledgedReportRound != reportRoundOf(p.lastReport) && v.mayAcknowledgeReportRound(p) || p.lastEchoedProbeID != p.lastReport.LeadershipProbe)
	})
}

// allAcknowledgedEachOther reports whether this region and the given peers share one topology.yaml, and have exchanged
// fresh status reports pairwise. If so, no entry sent before a restart is still waiting to be stored. Peers that have
// never reported are skipped.
func (v View) allAcknowledgedEachOther(peers []*peer) bool {
	for _, q := range peers {
		if q.lastSeen.IsZero() {
			continue
		}
		if !v.mayAcknowledgeReportRound(q) || !v.acknowledgedBy(q) || !v.sameTopology(q) {
			return false
		}
		for _, p := range peers {
			if p != q && !v.hasAcknowledgedReportRound(p, q) {
				return false
			}
		}
	}
	return true
}

// hasAcknowledgedReportRound reports whether peer p has responded to peer q's latest request for status reports. No
// response is needed if q has never reached p, and is unreachable from here too.
func (v View) hasAcknowledgedReportRound(p, q *peer) bool {
	echo, received := p.lastReport.Echoes[q.name]
	if !received {
		return !v.reachable(q)
	}
	return echo.Instance == q.lastReport.Instance && echo.FreshnessRound >= q.lastReport.FreshnessRound
}

// allPeersExchangedReports reports whether every peer has reported to this region and to every other peer. Otherwise a peer may
// store writes that appear in no report.
func (v View) allPeersExchangedReports() bool {
	return !slices.ContainsFunc(v.peers, func(p *peer) bool {
		return p.lastSeen.IsZero() || slices.ContainsFunc(v.peers, func(q *peer) bool {
			_, received := p.lastReport.Echoes[q.name]
			return q != p && !received
		})
	})
}
