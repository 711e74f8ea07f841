package position

import (
	"slices"

	"github.com/pangea-db/pangea/region"
)

// deliveries tracks the entries of peers that were received and are not stored yet.
//
// A region that restarts asks its peers how much of its log they store (I14). If a peer responded while it might still
// store entries received earlier, the region could reuse their numbers. A report therefore acknowledges a peer's new
// round only after all deliveries have ended that began before the round was first seen.
type deliveries struct {
	begun         uint64
	open          []uint64 // the numbers of the deliveries in progress, in ascending order
	commitInDoubt bool     // whether a commit of peers' entries has an unknown outcome
}

// ended reports whether the first n deliveries have ended.
func (r *deliveries) ended(n uint64) bool {
	return !r.commitInDoubt && (len(r.open) == 0 || r.open[0] > n)
}

// roundID identifies one request of a peer for current positions: the peer's process, and the number of its round.
type roundID struct {
	instance string
	round    uint64
}

func roundOf(r region.Report) roundID { return roundID{r.Instance, r.Round} }

// mayAcknowledge reports whether this region may acknowledge the current round of p.
func (v View) mayAcknowledge(p *peer) bool { return v.deliveries.ended(p.deliveriesBefore) }

// owesAcknowledgement reports whether a peer waits for the echo of a round or probe that can be sent now.
func (v View) owesAcknowledgement() bool {
	return slices.ContainsFunc(v.voters(), func(p *peer) bool {
		return !p.lastSeen.IsZero() && (p.acknowledgedRound != roundOf(p.report) && v.mayAcknowledge(p) || p.echoedProbe != p.report.Probe)
	})
}

// passedBarrier reports whether this region and those of peers that have reported have all acknowledged each other's
// current rounds, and have the same topology.yaml. After that, none of them can store an entry of an earlier process
// that no report shows.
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

// hasAcknowledged reports whether p has acknowledged the current round of q. If p has never received a report from q,
// it is true only if q is unreachable from here too.
func (v View) hasAcknowledged(p, q *peer) bool {
	echo, received := p.report.Echoes[q.name]
	if !received {
		return !v.reachable(q)
	}
	return echo.Instance == q.report.Instance && echo.Round >= q.report.Round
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
