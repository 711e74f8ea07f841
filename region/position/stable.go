package position

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// stability tracks the events that are causally stable with respect to one peer: the peer has applied them, and none of
// its concurrent writes can still arrive.
//
// The peer's report that it has applied an event is not enough, because an earlier write of the peer may be in transit.
// A report therefore stays pending until this region has applied the peer's logs up to the head in that report. Reports
// of a peer that is not ready, or is replaying its stream, are ignored.
type stability struct {
	pending     crdt.Vector     // the positions that the peer reported as applied, and that are not stable yet; nil if none
	pendingHead region.Position // the entry of the peer's log that must be applied here before the reported positions are stable
	settled     crdt.Vector     // the positions that the peer has applied, and with which none of its writes in transit is concurrent

	// The peer's pending and stable status reports include every write that it began before these times, on the local
	// monotonic clock.
	pendingBegun, settledBegun time.Time
	// The peer's pending and stable status reports include all of its writes with timestamps before these times.
	pendingUntil, settledUntil time.Time
}

// observe makes the peer's status report r the next candidate for causal stability, unless there already is a
// candidate. If each new report replaced the candidate, none would ever become stable under load.
func (s *stability) observe(r region.Report, begunBefore, until time.Time) {
	if s.pending == nil && r.Ready && !r.ReplayingOwnStream {
		s.pending, s.pendingHead = r.Applied, region.Position{Origin: r.Origin, Seq: r.Head.Seq}
		s.pendingBegun, s.pendingUntil = begunBefore, until
	}
}

// reportsConclusive reports whether the peers' status reports account for every log entry that may still arrive. Each
// entry that a peer stores must be applied here, or lie within the log that its author reports. That can fail after the
// author's database was lost or restored, because other regions may then store more of its log than it does.
func (v View) reportsConclusive() bool {
	if !v.fullMeshSeen() || !v.passedBarrier(v.peers) || v.replayPending() {
		return false
	}
	coming := v.local.Applied.Clone()
	for _, p := range v.peers {
		coming[p.report.Origin] = max(coming[p.report.Origin], p.report.Head.Seq)
	}
	return !slices.ContainsFunc(v.peers, func(p *peer) bool { return !coming.Covers(p.report.Stored) })
}

// Stable returns the vector of causally stable events (Baquero et al., 2014): every peer has applied them, and no
// concurrent event can still arrive. De-registered peers count too, because they may return with earlier writes. The
// vector is empty until every peer has reported.
func (v View) Stable() crdt.Vector {
	return v.minimumWith(v.peers, func(p *peer) crdt.Vector { return p.stable.settled })
}

// AllReporting reports whether every peer has sent a status report within ReportTimeout. An unreachable peer may have
// been restored from a backup meanwhile, and may then lack events that count as stable.
func (v View) AllReporting() bool { return len(v.peersWhere(v.isReporting)) == len(v.peers) }

// CompleteUntil returns a time on WorldClock such that every write that a peer began earlier is applied here or has
// failed, however long its commit took. It is zero until every peer has reported.
func (v View) CompleteUntil() time.Time {
	var age time.Duration
	for _, p := range v.peers {
		if p.stable.settledBegun.IsZero() {
			return time.Time{}
		}
		age = max(age, v.at.Sub(p.stable.settledBegun))
	}
	return v.WorldClock().Add(-age)
}

// PeerDelaying returns the peer that keeps the events in vec from being causally stable, or "" if they are stable. If
// several peers do, it returns the peer whose last status report is oldest.
func (v View) PeerDelaying(vec crdt.Vector) (name string) {
	longest := time.Duration(-1)
	for _, p := range v.peers {
		if silent := v.sinceReport(p); silent > longest && !p.stable.settled.Covers(vec) {
			name, longest = p.name, silent
		}
	}
	return name
}

// AppliedByAll returns the last entry of each log that every registered peer has applied. Later entries must be
// retained (I4).
func (v View) AppliedByAll() crdt.Vector {
	return v.minimumWith(v.registered(), func(p *peer) crdt.Vector { return p.applied })
}

// StoredByAll returns the last entry of this region's current log that every registered peer has stored.
func (v View) StoredByAll() uint64 {
	if v.local == nil {
		return 0
	}
	return v.minimumWith(v.registered(), func(p *peer) crdt.Vector { return p.stored })[v.local.Origin]
}

// minimumWith returns the elementwise minimum of this region's applied positions and of(p) for each of peers.
func (v View) minimumWith(peers []*peer, of func(*peer) crdt.Vector) crdt.Vector {
	if v.local == nil {
		return crdt.Vector{}
	}
	low := v.local.Applied
	for _, p := range peers {
		low = VectorMin(low, of(p))
	}
	return low
}
