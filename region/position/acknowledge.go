package position

import (
	"slices"

	"github.com/pangea-db/pangea/region"
)

// deliveries tracks the batches of log entries that were received from peers and are not in the database yet.
//
// A region that restarts asks its peers how much of its log they store (I14). Each such request is a round. If a peer
// responded while received entries were still on their way to its database, the restarted region could reuse the
// sequence numbers of those entries. So this region acknowledges a new round only after all earlier deliveries have
// ended.
type deliveries struct {
	begun         uint64
	open          []uint64 // the serial numbers of the received batches of entries that are still being stored, ascending
	commitInDoubt bool     // whether a commit of peers' entries has an unknown outcome
}

// ended reports whether the first n deliveries (batches of entries received from peers) have all been stored or
// refused.
func (r *deliveries) ended(n uint64) bool {
	return !r.commitInDoubt && (len(r.open) == 0 || r.open[0] > n)
}

// roundID identifies a round, in which a peer asks all regions for fresh status reports. It consists of the peer's
// process ID and a counter.
type roundID struct {
	instance string
	round    uint64
}

func roundOf(r region.Report) roundID { return roundID{r.Instance, r.FreshnessRound} }

// mayAcknowledge reports whether this region may acknowledge the latest request of peer p for fresh status reports. It
// may once all entries received before that request are stored or refused.
func (v View) mayAcknowledge(p *peer) bool { return v.deliveries.ended(p.deliveriesBefore) }

// owesAcknowledgement reports whether this region should send a status report now, because a peer has asked for one (by
// a new round or a probe) and is waiting.
func (v View) owesAcknowledgement() bool {
	return slices.ContainsFunc(v.voters(), func(p *peer) bool {
		return !p.lastSeen.IsZero() && (p.acknowledgedRound != roundOf(p.report) && v.mayAcknowledge(p) || p.echoedProbe != p.report.LeadershipProbe)
	})
}

// passedBarrier reports whether this region and the given peers have the same topology.yaml, and have all acknowledged
// each other's latest requests for status reports. Peers that have never reported are skipped.
//
// If so, the reports are complete: no entry sent by an earlier process is still on its way into one of these databases.
func (v View) passedBarrier(peers []*peer) bool {
	for _, q := range peers {
		if q.lastSeen.IsZero() {
			continue
		}
		if !v.mayAcknowledge(q) || !v.acknowledgedBy(q) || !v.sameTopology(q) {
			return false
		}
		for _, p := range peers {
			if p != q && !v.hasAcknowledged(p, q) {
				return false
			}
		}
	}
	return true
}

// hasAcknowledged reports whether peer p has acknowledged the latest request of peer q for status reports. If p has
// never received a report from q, the result is true only if this region cannot reach q either.
func (v View) hasAcknowledged(p, q *peer) bool {
	echo, received := p.report.Echoes[q.name]
	if !received {
		return !v.reachable(q)
	}
	return echo.Instance == q.report.Instance && echo.FreshnessRound >= q.report.FreshnessRound
}

// fullMeshSeen reports whether every peer has reported to this region and to every other peer. Otherwise a peer may
// store writes that appear in no report.
func (v View) fullMeshSeen() bool {
	return !slices.ContainsFunc(v.peers, func(p *peer) bool {
		return p.lastSeen.IsZero() || slices.ContainsFunc(v.peers, func(q *peer) bool {
			_, received := p.report.Echoes[q.name]
			return q != p && !received
		})
	})
}
