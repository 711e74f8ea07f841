package position

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// peer is what is known of one other region.
type peer struct {
	name       string
	registered bool          // its progress holds back retention (I4)
	former     uint32        // its last epoch that was known before its present process was heard
	received   uint64        // receipts begun before its present process was heard of
	answered   question      // the last one that a report to it answered
	told       uint64        // the last of its Asks that a report answered
	promised   region.Ballot // the highest that it was heard to promise
	confirmed  uint64        // entries of this region's present log that it acknowledged
	added      time.Time
	lastSeen   time.Time     // zero if it never reported to this process
	reported   time.Time     // lastSeen, or an earlier time from the database
	report     region.Report // the last one
	madeAfter  time.Time     // that report was made after this: it echoes one that this region sent then
	stored     crdt.Vector   // highest it ever reported
	applied    crdt.Vector
	stable     stability
	clock      clock
	marks      marks // of its own log, by its clock
}

// observe takes over what the peer reports of itself.
func (p *peer) observe(r region.Report) {
	now := time.Now()
	p.lastSeen, p.reported, p.report = now, now, r
	p.stored, p.applied = joined(p.stored, r.Stored), joined(p.applied, r.Applied)
	p.marks.add(r.Origin, r.Head.Seq, r.SentAt)
	if r.Vote != nil && r.Vote.Promised.Compare(p.promised) > 0 {
		p.promised = r.Vote.Promised
	}
}

// peer is nil for a region that is not in topology.yaml.
func (f *facts) peer(name string) *peer {
	for _, p := range f.peers {
		if p.name == name {
			return p
		}
	}
	return nil
}

// which returns the peers that match, by name.
func (f *facts) which(match func(*peer) bool) (peers []*peer) {
	for _, p := range f.peers {
		if match(p) {
			peers = append(peers, p)
		}
	}
	return peers
}

func (f *facts) registered() []*peer { return f.which(func(p *peer) bool { return p.registered }) }

// voters are the peers, and the witness if there is one.
func (f *facts) voters() []*peer {
	if f.witness == nil {
		return f.peers
	}
	return append(slices.Clone(f.peers), f.witness)
}

func (f *facts) wasPeer(name string) bool {
	_, was := f.removed[name]
	return was
}

func names(peers []*peer) (names []string) {
	for _, p := range peers {
		names = append(names, p.name)
	}
	return names
}

// PeerState is a peer as the tracker knows it.
type PeerState struct {
	Region     string
	Registered bool
	Reachable  bool
	Ready      bool
	Heard      bool          // since this process started
	Silent     time.Duration // since its last report
	Reported   time.Time
	Head       region.Position
	Stored     crdt.Vector
	Applied    crdt.Vector
}

// Peers lists the states of all peers by name.
func (v View) Peers() []PeerState {
	var states []PeerState
	for _, p := range v.peers {
		states = append(states, PeerState{
			Region: p.name, Registered: p.registered, Reachable: v.reachable(p), Ready: p.report.Ready,
			Heard: !p.lastSeen.IsZero(), Silent: v.silent(p), Reported: p.reported,
			Head:   region.Position{Origin: p.report.Origin, Seq: p.report.Head.Seq},
			Stored: p.stored.Clone(), Applied: p.applied.Clone(),
		})
	}
	return states
}

// NumRegistered counts the peers whose progress holds back retention.
func (v View) NumRegistered() int {
	return len(v.registered())
}

// PeerHead is the end of a peer's current log by its last report; zero if it never reported.
func (v View) PeerHead(name string) region.Position {
	p := v.peer(name)
	if p == nil {
		return region.Position{}
	}
	return region.Position{Origin: p.report.Origin, Seq: p.report.Head.Seq}
}

// Heard is a peer by its last report.
type Heard struct {
	region.Report
	Silent  time.Duration // since then, or since this process started
	Answers bool          // it has answered this process
}

// Voters returns the last report of each peer and of the witness.
func (v View) Voters() map[string]Heard {
	heard := make(map[string]Heard, len(v.peers))
	for _, p := range v.voters() {
		heard[p.name] = Heard{Report: p.report, Silent: v.silent(p), Answers: !p.lastSeen.IsZero() && v.answers(p)}
	}
	return heard
}
