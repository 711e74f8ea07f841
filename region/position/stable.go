package position

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// stability is what a peer has applied and can no longer contradict. That it has applied an event is not
// enough: an earlier, concurrent write of the peer may still be on its way. So a claim counts once this
// region has applied the peer's log up to where it was when the peer made it, and all former logs. Claims of a
// peer that is not ready, or still reads back its own stream, are ignored.
type stability struct {
	claimed crdt.Vector     // what the peer reported as applied; nil if nothing is pending
	upTo    region.Position // end of its log at that moment
	settled crdt.Vector     // the last claim that counts

	claimedBegun, settledBegun time.Time // they count all writes that the peer began before these, as in begunBefore
	claimedUntil, settledUntil time.Time // they count all that the peer wrote before these, as in writtenUntil
}

// observe keeps one claim at a time, so that claims settle however fast they arrive.
func (s *stability) observe(r region.Report, begunBefore, until time.Time) {
	if s.claimed == nil && r.Ready && !r.Salvaging {
		s.claimed, s.upTo = r.Applied, region.Position{Origin: r.Origin, Seq: r.Head.Seq}
		s.claimedBegun, s.claimedUntil = begunBefore, until
	}
}

// conclusive reports whether the claims of all peers together exclude that something unknown arrives: of each log, what
// any region stores is applied here, or its own region has said that it will come. A region whose database was lost, or
// put back from a copy, may say less than others store.
func (v View) conclusive() bool {
	if !v.acquainted() || !v.united(v.peers) || v.salvaging() {
		return false
	}
	coming := v.local.Applied.Clone()
	for _, p := range v.peers {
		coming[p.report.Origin] = max(coming[p.report.Origin], p.report.Head.Seq)
	}
	return !slices.ContainsFunc(v.peers, func(p *peer) bool { return !coming.Covers(p.report.Stored) })
}

// Stable is the vector of causally stable events (Baquero et al., 2014): every peer has applied them, and
// nothing concurrent can arrive any more. De-registered peers count too, since they may come back with
// earlier writes. It is empty until every peer was heard.
func (v View) Stable() crdt.Vector {
	return v.lowest(v.peers, func(p *peer) crdt.Vector { return p.stable.settled })
}

// HearsAll reports whether every peer has reported lately. One that has not may have been restored since, and lack what is Stable.
func (v View) HearsAll() bool { return len(v.which(v.hears)) == len(v.peers) }

// CompleteUntil is a time by WorldClock such that every write which a peer began before it is applied here, or has failed, however
// long its commit took. It is the zero time until every peer was heard.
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

// PeerDelaying is the peer that keeps vec from being stable: of several, the one that was silent for
// longest. It is empty if vec is stable.
func (v View) PeerDelaying(vec crdt.Vector) (name string) {
	longest := time.Duration(-1)
	for _, p := range v.peers {
		if silent := v.silent(p); silent > longest && !p.stable.settled.Covers(vec) {
			name, longest = p.name, silent
		}
	}
	return name
}

// AppliedByAll is, for each log, the last entry that every registered peer has applied. Later ones must be
// kept (I4).
func (v View) AppliedByAll() crdt.Vector {
	return v.lowest(v.registered(), func(p *peer) crdt.Vector { return p.applied })
}

// StoredByAll is the last entry of the own log that every registered peer has stored.
func (v View) StoredByAll() uint64 {
	if v.local == nil {
		return 0
	}
	return v.lowest(v.registered(), func(p *peer) crdt.Vector { return p.stored })[v.local.Origin]
}

// lowest is the elementwise minimum of what this region has applied and the peers' vectors.
func (v View) lowest(peers []*peer, of func(*peer) crdt.Vector) crdt.Vector {
	if v.local == nil {
		return crdt.Vector{}
	}
	low := v.local.Applied
	for _, p := range peers {
		low = lower(low, of(p))
	}
	return low
}
