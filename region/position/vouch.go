package position

import (
	"slices"

	"github.com/pangea-db/pangea/region"
)

// receipts counts the deliveries of peers' entries that are not stored yet.
//
// A region that restarts asks its peers how much of its log they store (I14). A peer must not answer
// while entries that it received before may still be stored: they would be missing from the answer. So a
// report echoes a peer's new process only when all receipts have ended that were begun before that process
// was heard of.
type receipts struct {
	begun  uint64
	open   []uint64 // in ascending order
	unsure bool     // a commit of peers' entries has an unknown outcome
}

// ended reports whether the first n receipts have ended.
func (r *receipts) ended(n uint64) bool { return !r.unsure && (len(r.open) == 0 || r.open[0] > n) }

// question identifies what a peer asks: its process, and how often that has asked.
type question struct {
	instance string
	round    uint64
}

func asked(r region.Report) question { return question{r.Instance, r.Round} }

// vouches reports whether the peer's present process may be answered.
func (v View) vouches(p *peer) bool { return v.receipts.ended(p.received) }

// owesAnswer reports whether a peer waits for an answer that can be given now.
func (v View) owesAnswer() bool {
	return slices.ContainsFunc(v.voters(), func(p *peer) bool {
		return !p.lastSeen.IsZero() && (p.answered != asked(p.report) && v.vouches(p) || p.told != p.report.Ask)
	})
}

// united reports whether each of the peers that were heard has answered this process and the present process
// of every other one, and has the same topology.yaml. Then none will store anything that a former process
// had sent and that is in no report.
func (v View) united(peers []*peer) bool {
	for _, q := range peers {
		if q.lastSeen.IsZero() {
			continue
		}
		if !v.vouches(q) || !v.answers(q) || !v.agrees(q) {
			return false
		}
		for _, p := range peers {
			if p != q && !v.answered(p, q) {
				return false
			}
		}
	}
	return true
}

// answered reports whether p has answered the present process of q. If p never heard q, q must be gone.
func (v View) answered(p, q *peer) bool {
	echo, heard := p.report.Echoes[q.name]
	if !heard {
		return !v.reachable(q)
	}
	return echo.Instance == q.report.Instance && echo.Round >= q.report.Round
}

// acquainted reports whether every peer was heard, and has heard all others. Otherwise a peer may store writes that appear in
// no report.
func (v View) acquainted() bool {
	return !slices.ContainsFunc(v.peers, func(p *peer) bool {
		return p.lastSeen.IsZero() || slices.ContainsFunc(v.peers, func(q *peer) bool {
			_, heard := p.report.Echoes[q.name]
			return q != p && !heard
		})
	})
}
