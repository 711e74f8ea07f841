package position

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
)

// UnavailablePeers returns the peers that are unreachable, are not ready, have another topology.yaml, or may have been
// rolled back. De-registered peers are included, because their disks still hold data.
func (v View) UnavailablePeers() []string {
	return peerNames(v.peersWhere(func(p *peer) bool {
		return !v.reachable(p) || !v.acknowledgedBy(p) || !v.sameTopology(p) || !p.lastReport.Ready || p.lastReport.ReplayingOwnStream || p.lastReport.LogUnverified
	}))
}

// RegionsWithCurrentLogNotIn returns the regions, including this one, whose current log is not among logs.
func (v View) RegionsWithCurrentLogNotIn(logs []crdt.Origin) []string {
	lacking := peerNames(v.peersWhere(func(p *peer) bool { return !slices.Contains(logs, p.lastReport.Origin) }))
	if v.local == nil || !slices.Contains(logs, v.local.Origin) {
		lacking = append(lacking, v.self)
	}
	slices.Sort(lacking)
	return lacking
}
