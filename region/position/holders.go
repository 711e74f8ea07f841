package position

import (
	"cmp"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// RelayRequest names a log that must be fetched from a third region, because the region that wrote it will not deliver
// the next entry. It lists the reachable peers that store that entry, most advanced first.
type RelayRequest struct {
	Origin      crdt.Origin
	SourcePeers []string
}

// LogsToRelay returns the logs that must be fetched from a third region instead of the region that wrote them:
//
//   - logs of earlier epochs
//   - logs whose origin has already deleted the next entry
//   - logs whose origin has not reported for relayAfter, or is unreachable while a request waits, unless relayAfter is zero
func (v View) LogsToRelay(relayAfter time.Duration) []RelayRequest {
	if v.local == nil {
		return nil
	}
	var wanted []RelayRequest
	for _, origin := range v.positionsWherePeersAreAhead().Origins() {
		next := v.local.Stored[origin] + 1
		if origin == v.local.Origin || !v.needsRelay(origin, next, relayAfter) {
			continue
		}
		if holders := v.peersRetainingEntry(origin, next); len(holders) > 0 {
			wanted = append(wanted, RelayRequest{origin, holders})
		}
	}
	return wanted
}

// storedByPeers returns the last entry of each log that any reachable peer stores.
func (v View) storedByPeers() crdt.Vector {
	known := crdt.Vector{}
	for _, p := range v.peers {
		if v.reachable(p) {
			known.Join(p.lastReport.Stored)
		}
	}
	return known
}

// positionsWherePeersAreAhead returns the reachable peers' highest stored positions that exceed this region's, or nil.
func (v View) positionsWherePeersAreAhead() (vec crdt.Vector) {
	for _, p := range v.peers {
		if !v.reachable(p) {
			continue
		}
		for log, seq := range p.lastReport.Stored {
			if seq <= v.local.Stored[log] {
				continue
			}
			if vec == nil {
				vec = crdt.Vector{}
			}
			vec[log] = max(vec[log], seq)
		}
	}
	return vec
}

// capAtAvailableEntries lowers target to the entries that this region can apply now: those that it or a reachable peer
// stores, together with their dependencies.
func (v View) capAtAvailableEntries(target crdt.Vector) crdt.Vector {
	can := v.storedByPeers()
	can.Join(v.local.Stored)
	for lowered := true; lowered; {
		lowered = false
		for origin, w := range v.local.BlockedLogs {
			if w.MissingDep.Seq > can[w.MissingDep.Origin] && can[origin] > v.local.Applied[origin] {
				can[origin], lowered = v.local.Applied[origin], true
			}
		}
	}
	return VectorMin(target, can)
}

// needsRelay reports whether entry nextSeq must be fetched from a third region, because its author will not send it.
func (v View) needsRelay(log crdt.Origin, nextSeq uint64, relayAfter time.Duration) bool {
	p := v.peer(log.Region)
	switch {
	case p == nil: // The log is an earlier one of this region, or belongs to a region that topology.yaml does not list.
		return true
	case relayAfter > 0 && (p.liveness.relayEarly || v.sinceReport(p) >= relayAfter || v.positionsToRelayUrgently[log] >= nextSeq && v.sinceReport(p) >= FailoverTimeout):
		return true
	case p.lastSeen.IsZero():
		return false
	default:
		return p.lastReport.Origin != log || p.lastReport.FirstRetained[log] > nextSeq
	}
}

// peersRetainingEntry returns the reachable peers that retain entry seq of log, except the peer that is writing that log. A peer
// may have deleted the entry since its last status report.
func (v View) peersRetainingEntry(log crdt.Origin, seq uint64) []string {
	holders := v.peersWhere(func(p *peer) bool { return p.lastReport.Origin != log && v.canServeEntry(p, log, seq) })
	slices.SortStableFunc(holders, func(a, b *peer) int { return cmp.Compare(b.lastReport.Stored[log], a.lastReport.Stored[log]) })
	return peerNames(holders)
}

// canServeEntry reports whether p is reachable and retains entry seq of log.
func (v View) canServeEntry(p *peer, log crdt.Origin, seq uint64) bool {
	return v.reachable(p) && p.lastReport.Stored[log] >= seq && p.lastReport.FirstRetained[log] <= seq
}
