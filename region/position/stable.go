package position

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// causalStability tracks the events that are causally stable with respect to one peer: the peer has applied them, and none of
// its concurrent writes can still arrive.
//
// The peer's report that it has applied an event is not enough, because an earlier write of the peer may be in transit.
// A report therefore stays pending until this region has applied the peer's logs up to the head in that report. Reports
// of a peer that is not ready, or is replaying its stream, are ignored.
type causalStability struct {
	pendingApplied crdt.Vector     // the positions that the peer reported as applied, and that are not stable yet; nil if none
	pendingLogHead region.Position // the peer's log head in the pending report; the report becomes stable once this is applied here
	stableApplied  crdt.Vector     // the positions that are causally stable with respect to this peer

	// Each watermark is a local time. The pending or stable report includes every write that the peer began before it.
	pendingWriteStartWatermark, stableWriteStartWatermark time.Time
	// Each watermark is a write timestamp. The pending or stable report includes all of the peer's older writes.
	pendingTimestampWatermark, stableTimestampWatermark time.Time
}

// recordReport makes the peer's status report r the next candidate for causal stability, unless there already is a
// candidate. If each new report replaced the candidate, none would ever become stable under load.
func (s *causalStability) recordReport(r region.Report, writeStartWatermark, timestampWatermark time.Time) {
	if s.pendingApplied == nil && r.Ready && !r.ReplayingOwnStream {
		s.pendingApplied, s.pendingLogHead = r.Applied, region.Position{Origin: r.Origin, Seq: r.Head.Seq}
		s.pendingWriteStartWatermark, s.pendingTimestampWatermark = writeStartWatermark, timestampWatermark
	}
}

// reportsCoverAllEntries reports whether every log entry that may still arrive appears in its author's status report.
// That can be false after the author's database was restored, because peers may store entries that it has lost.
func (v View) reportsCoverAllEntries() bool {
	if !v.allPeersExchangedReports() || !v.allAcknowledgedEachOther(v.peers) || v.streamReplayPending() {
		return false
	}
	coming := v.local.Applied.Clone()
	for _, p := range v.peers {
		coming[p.lastReport.Origin] = max(coming[p.lastReport.Origin], p.lastReport.Head.Seq)
	}
	for log, stored := range v.local.Stored {
		if p := v.peer(log.Region); p != nil && p.lastReport.Origin != log && stored > coming[log] {
			return false // Entries of another log of the peer are stored here, and wait for their dependencies.
		}
	}
	return !slices.ContainsFunc(v.peers, func(p *peer) bool { return !coming.Covers(p.lastReport.Stored) })
}

// StableVector returns the vector of causally stable events (Baquero et al., 2014): every peer has applied them, and no
// concurrent event can still arrive. De-registered peers count too, because they may return with earlier writes. The
// vector is empty until every peer has reported, and while entries of a removed region wait to be applied.
func (v View) StableVector() crdt.Vector {
	if v.hasUnappliedEntriesOfRemovedRegion() {
		return crdt.Vector{}
	}
	return v.minVectorAcrossPeers(v.peers, func(p *peer) crdt.Vector { return p.stability.stableApplied })
}

// hasUnappliedEntriesOfRemovedRegion reports whether such entries are stored here. They may be concurrent with any event,
// and their author no longer sends the reports that would delay stability.
func (v View) hasUnappliedEntriesOfRemovedRegion() bool {
	if v.local == nil {
		return false
	}
	for log, stored := range v.local.Stored {
		if stored > v.local.Applied[log] && log.Region != v.self && v.peer(log.Region) == nil {
			return true
		}
	}
	return false
}

// AllPeersReporting reports whether every peer has sent a status report within ReportTimeout. An unreachable peer may have
// been restored from a backup meanwhile, and may then lack events that count as stable.
func (v View) AllPeersReporting() bool { return len(v.peersWhere(v.isReporting)) == len(v.peers) }

// AllWritesAppliedUntil returns a watermark on the regions' median clock. Every write that a peer began earlier is
// applied here or has failed. It is zero until every peer has reported.
func (v View) AllWritesAppliedUntil() time.Time {
	var age time.Duration
	for _, p := range v.peers {
		if p.stability.stableWriteStartWatermark.IsZero() {
			return time.Time{}
		}
		age = max(age, v.monotonicNow.Sub(p.stability.stableWriteStartWatermark))
	}
	return v.MedianClockTime().Add(-age)
}

// PeerDelayingStability returns the peer that keeps the events in vec from being causally stable, or "" if they are stable. If
// several peers do, it returns the peer whose last status report is oldest.
func (v View) PeerDelayingStability(vec crdt.Vector) (name string) {
	longest := time.Duration(-1)
	for _, p := range v.peers {
		if silent := v.sinceReport(p); silent > longest && !p.stability.stableApplied.Covers(vec) {
			name, longest = p.name, silent
		}
	}
	return name
}

// AppliedByAll returns the last entry of each log that every registered peer has applied. Later entries must be
// retained (I4).
func (v View) AppliedByAll() crdt.Vector {
	return v.minVectorAcrossPeers(v.registeredPeers(), func(p *peer) crdt.Vector { return p.applied })
}

// StoredByAll returns the last entry of this region's current log that every registered peer has stored.
func (v View) StoredByAll() uint64 {
	if v.local == nil {
		return 0
	}
	return v.minVectorAcrossPeers(v.registeredPeers(), func(p *peer) crdt.Vector { return p.stored })[v.local.Origin]
}

// minVectorAcrossPeers returns the elementwise minimum of this region's applied positions and of(p) for each of peers.
func (v View) minVectorAcrossPeers(peers []*peer, of func(*peer) crdt.Vector) crdt.Vector {
	if v.local == nil {
		return crdt.Vector{}
	}
	low := v.local.Applied
	for _, p := range peers {
		low = VectorMin(low, of(p))
	}
	return low
}
