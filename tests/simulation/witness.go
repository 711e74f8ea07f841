package simulation

import (
	"context"
	"maps"
	"net"
	"slices"
	"sync"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/witness"
)

// The witness is simulated as a machine that stores only a vote.

// voteFile simulates the file in which the witness stores its vote.
type voteFile struct {
	mu       sync.Mutex
	vote     region.Vote
	revision int64
	backup   *voteFile // the backup of the file, or nil
}

// LoadVote implements election.Store.
func (s *voteFile) LoadVote(context.Context) (region.Vote, int64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.vote, s.revision, nil
}

// SaveVote implements election.Store.
func (s *voteFile) SaveVote(_ context.Context, v region.Vote, revision int64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.vote, s.revision = v, revision+1
	return nil
}

// replace sets the file's content to that of other, or empties the file if other is nil.
func (s *voteFile) replace(other *voteFile) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.vote, s.revision = region.Vote{}, 0
	if other != nil {
		s.vote, s.revision = other.vote, other.revision
	}
}

// witnessMachine returns the machine of the witness, creating it on first use.
func (w *World) witnessMachine() *machine {
	if w.witness == nil {
		w.witness = &machine{world: w, name: region.Witness, stream: &jetstream{changed: make(chan struct{})}, voteFile: &voteFile{}}
		w.witness.database = newDatabase(region.Witness, func(string, *store.Commit) {})
	}
	return w.witness
}

// allMachines returns the machines of the regions and of the witness, by name.
func (w *World) allMachines() map[string]*machine {
	all := map[string]*machine{}
	maps.Copy(all, w.machines)
	if w.witness != nil {
		all[region.Witness] = w.witness
	}
	return all
}

// startWitness starts the witness's process, unless its topology.yaml has no witness.
func (m *machine) startWitness() {
	if m.topology.Witness == nil {
		return
	}
	p := &process{
		machine: m, net: m.world.net, listenerClosed: make(chan struct{}),
		incomingConns: make(chan net.Conn), reportSubscribers: map[*peerConnection]context.Context{}, topologyReloads: make(chan *topology.Topology, 1),
	}
	p.ctx, p.kill = context.WithCancel(context.Background())
	p.store = newSimStore(m.database, 0)
	m.runningProcess = p
	v := witness.NewVoter(witness.Dependencies{
		Store: m.voteFile, Now: p.Now, Logger: m.world.logger.With("region", m.name),
		Dial: func(cfg stream.PeerConfig) (witness.PeerConnection, error) { return p.DialPeer(cfg) },
	})
	if err := v.ApplyTopology(m.topology); err != nil {
		panic(err) // no schedule can produce an invalid topology
	}
	p.net.updateAndNotify(func() { p.net.processByRegion[m.name] = p })
	m.world.processes.Go(func() { _ = v.Run(p.ctx, streamServer{p}, p.topologyReloads) })
}

// hadQuorumWithWitnessOnly reports whether machine m may have formed a quorum with only the witness. The witness stores no
// data, so m may hold the only copy of the claims that it granted.
func (w *World) hadQuorumWithWitnessOnly(m *machine) bool {
	a := w.latestLeaderAssignment(func(string) bool { return true })
	return a != nil && len(a.RequiredReplicas) > 0 && slices.ContainsFunc(a.Members, func(name string) bool {
		return name != region.Witness && name != m.name && !a.CanLead(name)
	})
}

// latestLeaderAssignment returns the assignment of handle leaders that was accepted with the highest ballot, or nil.
// Only voters that satisfy the filter function count.
func (w *World) latestLeaderAssignment(by func(name string) bool) *region.Assignment {
	var last region.Vote
	for name, m := range w.machines {
		if t := m.database.currentTables(); by(name) && name != region.Witness && t != nil && t.vote.Accepted.Compare(last.Accepted) > 0 {
			last = t.vote
		}
	}
	if w.witness != nil && by(region.Witness) {
		if v, _, _ := w.witness.voteFile.LoadVote(context.Background()); v.Accepted.Compare(last.Accepted) > 0 {
			last = v
		}
	}
	return last.Assignment
}

// hasUnreplicatedSingleRegionWrites reports whether other regions lack log entries that the machine wrote while it was the only
// region. Such entries need not survive the loss of its disks.
func (w *World) hasUnreplicatedSingleRegionWrites(m *machine) bool {
	stored := crdt.Vector{}
	for _, other := range w.machines {
		if other != m && !other.decommissioned {
			stored.Join(other.database.currentTables().storedVector())
		}
	}
	for log, seq := range w.singleRegionLogHeads {
		if log.Region == m.name && seq > stored[log] {
			return true
		}
	}
	return false
}
