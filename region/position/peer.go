package position

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

// peer is this region's knowledge of one other region.
type peer struct {
	name string
	// registeredForRetention is true if log entries are retained until the peer has applied them (I4).
	registeredForRetention bool
	// epochBeforeRestart is the peer's highest epoch that was known before its current process first reported. This
	// region sends it back to the peer, so that a peer that has lost its database does not reuse an epoch.
	epochBeforeRestart uint32
	// deliveryCountAtReportRequest is how many batches of entries had arrived when the peer last requested a status
	// report. The response waits until those batches are stored or refused.
	deliveryCountAtReportRequest uint64
	// lastAcknowledgedReportRound identifies the peer's last request for fresh status reports that this region has acknowledged.
	lastAcknowledgedReportRound reportRoundID
	// lastEchoedProbeID is the number of the peer's last probe (ping) to which this region has responded.
	lastEchoedProbeID uint64
	// highestPromisedBallot is the highest Paxos promise that the peer has ever reported. It is sent back to the peer
	// if the peer loses that promise, as in a database restore.
	highestPromisedBallot region.Ballot
	// acknowledgedSeq is the last entry of this region's current log that the peer stores with a matching checksum.
	acknowledgedSeq uint64
	addedAt         time.Time
	// lastSeen is when the peer's last report arrived, or zero if this process has received none.
	lastSeen time.Time
	// lastReported is when the peer's last status report arrived. It is saved in the database, so it survives a restart
	// of this region.
	lastReported time.Time
	lastReport   region.Report
	// format is the newest format that the peer reads according to its last report, or 0. It is saved like lastReported.
	format format.Version
	// lastReportCreatedAfter is the earliest local time at which the peer can have created its last status report.
	lastReportCreatedAfter time.Time
	// stored and applied are the highest positions that the peer has reported. They only rise, so reordered reports do
	// no harm. They are reset when the peer restarts or loses entries.
	stored      crdt.Vector
	applied     crdt.Vector
	liveness    liveness
	lag         peerLag
	stability   causalStability
	clock       peerClock
	headHistory logHeadHistory // when the peer's own log reached each position, by the peer's clock
}

// recordReport records the positions and the vote in the peer's report r.
func (p *peer) recordReport(r region.Report) {
	now := time.Now()
	p.lastSeen, p.lastReported, p.lastReport, p.format = now, now, r, r.Format
	p.stored, p.applied = vectorMax(p.stored, r.Stored), vectorMax(p.applied, r.Applied)
	p.headHistory.add(r.Origin, r.Head.Seq, r.SentAt)
	if r.Vote != nil && r.Vote.Promised.Compare(p.highestPromisedBallot) > 0 {
		p.highestPromisedBallot = r.Vote.Promised
	}
}

// peer returns the named peer, or nil if topology.yaml does not list it.
func (f *trackerState) peer(name string) *peer {
	for _, p := range f.peers {
		if p.name == name {
			return p
		}
	}
	return nil
}

// peersWhere returns the peers for which match is true, sorted by name.
func (f *trackerState) peersWhere(match func(*peer) bool) (peers []*peer) {
	for _, p := range f.peers {
		if match(p) {
			peers = append(peers, p)
		}
	}
	return peers
}

func (f *trackerState) registeredPeers() []*peer {
	return f.peersWhere(func(p *peer) bool { return p.registeredForRetention })
}

// voters returns the peers, and the witness if there is one.
func (f *trackerState) voters() []*peer {
	if f.witness == nil {
		return f.peers
	}
	return append(slices.Clone(f.peers), f.witness)
}

func peerNames(peers []*peer) (names []string) {
	for _, p := range peers {
		names = append(names, p.name)
	}
	return names
}

// PeerState is a copy of the tracker's knowledge of a peer.
type PeerState struct {
	Region       string
	Registered   bool
	Reachable    bool
	Ready        bool
	HasReported  bool          // whether the peer has reported since this process started
	SinceReport  time.Duration // the time since the peer's last report
	LastReportAt time.Time
	Format       format.Version
	Head         region.Position
	Stored       crdt.Vector
	Applied      crdt.Vector
}

// Peers returns the states of all peers, sorted by name.
func (v View) Peers() []PeerState {
	var states []PeerState
	for _, p := range v.peers {
		states = append(states, PeerState{
			Region: p.name, Registered: p.registeredForRetention, Reachable: v.reachable(p), Ready: p.lastReport.Ready,
			HasReported: !p.lastSeen.IsZero(), SinceReport: v.sinceReport(p), LastReportAt: p.lastReported, Format: p.format,
			Head:   region.Position{Origin: p.lastReport.Origin, Seq: p.lastReport.Head.Seq},
			Stored: p.stored.Clone(), Applied: p.applied.Clone(),
		})
	}
	return states
}

// NumRegisteredPeers returns the number of peers for which log entries are retained.
func (v View) NumRegisteredPeers() int {
	return len(v.registeredPeers())
}

// PeerHead returns the end of the named peer's current log according to its last status report, or zero if it has never
// reported.
func (v View) PeerHead(name string) region.Position {
	p := v.peer(name)
	if p == nil {
		return region.Position{}
	}
	return region.Position{Origin: p.lastReport.Origin, Seq: p.lastReport.Head.Seq}
}

// VoterReport is the last report of a peer or of the witness.
type VoterReport struct {
	region.Report
	SinceReport             time.Duration // the time since the report arrived or, if none has, since this process started
	AcknowledgesThisProcess bool          // whether the sender had received this process's latest request for status reports
}

// VoterReports returns the last report of each peer and of the witness.
func (v View) VoterReports() map[string]VoterReport {
	received := make(map[string]VoterReport, len(v.peers))
	for _, p := range v.voters() {
		received[p.name] = VoterReport{Report: p.lastReport, SinceReport: v.sinceReport(p), AcknowledgesThisProcess: !p.lastSeen.IsZero() && v.acknowledgedBy(p)}
	}
	return received
}
