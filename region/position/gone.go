package position

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// Logs and reports may name regions that topology.yaml does not list. A removed region leaves a log on which other
// regions' entries depend, and peers may report a new region before this region has the new file.

// RegionExists reports whether this region or a peer has ever known a region called name. It also returns true while a
// registered peer is unreachable, because that peer may know the name.
func (v View) RegionExists(name string) bool {
	return v.local == nil || v.knowsRegion(name) || v.registeredPeerMissing()
}

func (v View) knowsRegion(name string) bool {
	_, wasPeer := v.removedRegionLogs[name]
	if name == v.self || v.peer(name) != nil || wasPeer || mentionsRegion(name, v.local.Stored, v.local.MissingDeps) {
		return true
	}
	return slices.ContainsFunc(v.peers, func(p *peer) bool {
		_, received := p.lastReport.Echoes[name]
		return received || mentionsRegion(name, p.lastReport.Stored, p.lastReport.MissingDeps)
	})
}

// regionPermanentlyGone reports whether the named region was removed or de-registered, and no region receives its
// reports. The peers must confirm the absence, because this region could be the isolated one.
//
// A region missing from the local topology.yaml could also be new. So the peers must have the same file, and must never
// have received a report from that region.
func (v View) regionPermanentlyGone(name string) bool {
	p := v.peer(name)
	if name == v.self || !v.knowsRegion(name) || v.registeredPeerMissing() || p != nil && (p.registeredForRetention || v.reachable(p)) {
		return false
	}
	others := v.peersWhere(v.isReporting)
	return (len(v.peers) == 0 || len(others) > 0) && !slices.ContainsFunc(others, func(q *peer) bool {
		echo, ever := q.lastReport.Echoes[name]
		lately := ever && q.lastReport.SentAt.Sub(echo.ReceivedAt) < ReportTimeout
		return !q.lastReport.Ready || lately || p == nil && (ever || !v.sameTopology(q))
	})
}

// LogEnded reports whether a log will not grow any more: its region has begun a later epoch, or is gone.
func (v View) LogEnded(log crdt.Origin) bool {
	if v.local == nil {
		return false
	}
	now := v.currentLog(log.Region).Epoch
	// The log's epoch is higher than the one that its region now reports. The region must have begun that epoch while
	// isolated, and then lost its database.
	if log.Epoch > now && now > 0 && v.allReadyForEntryLossTimeout() {
		return true
	}
	return log.Epoch < now || v.regionPermanentlyGone(log.Region)
}

// currentLog returns the log that the named region last reported as its own, or zero if it has not reported.
func (v View) currentLog(name string) crdt.Origin {
	if name == v.self {
		return v.local.Origin
	}
	if p := v.peer(name); p != nil {
		return p.lastReport.Origin
	}
	return crdt.Origin{}
}

// WithoutLostEntries returns vec with each ended log capped at the last entry that any region stores. It returns vec
// unchanged while more entries could still turn up, for example while a region replays its stream.
func (v View) WithoutLostEntries(vec crdt.Vector) crdt.Vector {
	peers := v.registeredPeers()
	if v.streamReplayPending() || v.registeredPeerMissing() || !v.allAcknowledgedEachOther(peers) || slices.ContainsFunc(peers, func(p *peer) bool { return p.lastReport.ReplayingOwnStream }) {
		return vec
	}
	known, out := v.storedByPeers(), vec.Clone()
	for log, seq := range vec {
		if v.LogEnded(log) {
			out[log] = min(seq, max(known[log], v.local.Stored[log]))
		}
	}
	return out
}

// entryLossTimeout is how long every region must have reported that it lacks an entry before the entry counts as lost. Until
// then the entry may still be in transit.
const entryLossTimeout = 2 * ReportTimeout

// LastRecoverableSeq caps seq at the last entry of log that is not permanently lost. An entry is lost if no region
// stores it, and its log has ended and is no longer read. All regions must also have been ready for entryLossTimeout.
// learnedAt is when the caller learned of entry seq.
func (v View) LastRecoverableSeq(log crdt.Origin, seq uint64, learnedAt time.Time) uint64 {
	if !v.LogEnded(log) || v.removedRegionLogStillBeingRead(log.Region) || !v.allReadyForEntryLossTimeout() || v.mayReferToUnreportedEpoch(crdt.Vector{log: seq}, learnedAt) {
		return seq
	}
	return min(seq, max(v.local.Stored[log], v.storedByPeers()[log]))
}

// mayReferToUnreportedEpoch reports whether vec names an epoch that a peer may have begun after its last status report.
// The entries of such an epoch appear in no report yet, but must not be treated as lost.
func (v View) mayReferToUnreportedEpoch(vec crdt.Vector, receivedAt time.Time) bool {
	return slices.ContainsFunc(v.peers, func(p *peer) bool {
		return v.isReporting(p) && lastEpoch(p.name, vec) > p.lastReport.Origin.Epoch && p.lastReportCreatedAfter.Before(receivedAt)
	})
}

// allReadyForEntryLossTimeout reports whether all regions have been reachable and ready for entryLossTimeout.
func (v View) allReadyForEntryLossTimeout() bool {
	return !v.allReadySince.IsZero() && v.monotonicNow.Sub(v.allReadySince) >= entryLossTimeout && v.allRegionsReady()
}

// allRegionsReady reports whether all regions are reachable and ready.
func (v View) allRegionsReady() bool {
	all := v.local != nil && !v.local.OwnLogState.RollbackDetected() && !v.streamReplayPending() && v.allAcknowledgedEachOther(v.peers)
	for _, p := range v.peers {
		all = all && v.reachable(p) && v.acknowledgedBy(p) && p.lastReport.Ready && !p.lastReport.ReplayingOwnStream
	}
	return all
}
