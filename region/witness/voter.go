package witness

import (
	"context"
	"errors"
	"log/slog"
	"time"
	"uuid"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/election"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/region/topology"
)

// Dependencies holds the dependencies of a Voter.
type Dependencies struct {
	Store   election.Store
	Now     func() time.Time
	Dial    func(stream.PeerConfig) (PeerConnection, error)
	Logger  *slog.Logger
	Reloads *topology.ReloadFeed // records that a reloaded topology.yaml was refused; may be nil
}

// PeerConnection is a connection on which a region's reports arrive.
type PeerConnection interface{ Close() }

// Voter receives the regions' reports and votes. It is the witness's logic without disk or network, so the simulation
// can run it.
type Voter struct {
	deps     Dependencies
	topology *topology.Topology
	tracker  *position.Tracker
	election *election.Election
	peers    map[string]PeerConnection
}

// NewVoter returns a voter without connections. Call ApplyTopology to connect it to the regions.
func NewVoter(p Dependencies) *Voter {
	process := uuid.New().String()
	v := &Voter{deps: p, tracker: position.New(region.Witness, process, p.Now), peers: map[string]PeerConnection{}}
	v.election = election.New(election.Config{Region: region.Witness, ProcessID: process, Logger: p.Logger}, p.Store, v.tracker)
	return v
}

// ApplyTopology connects to the regions in t, and closes the connections to regions that have moved or were removed.
func (v *Voter) ApplyTopology(t *topology.Topology) error {
	if is := v.topology; t.Witness == nil || is != nil && *t.Witness != *is.Witness {
		return errors.New("the witness is gone, or has other addresses: stop or restart it")
	}
	for name, p := range v.peers {
		if natsAddress(name, t) != natsAddress(name, v.topology) {
			p.Close()
			delete(v.peers, name)
		}
	}
	for _, name := range t.RegionNames() {
		if v.peers[name] != nil {
			continue
		}
		c := stream.PeerConfig{LocalRegion: region.Witness, PeerRegion: name, Address: natsAddress(name, t), OnReport: v.tracker.ObserveReport, Logger: v.deps.Logger}
		if cluster, ok := t.Cluster(name); ok {
			c.Namespace, c.CredentialsFile = cluster.NamePrefix, cluster.Credentials
		}
		p, err := v.deps.Dial(c)
		if err != nil {
			return err
		}
		v.peers[name] = p
	}
	v.topology = t
	v.tracker.SetMembership(t.World())
	return nil
}

func natsAddress(name string, t *topology.Topology) string {
	return t.Address(region.Witness, name, topology.NATS)
}

// Run votes, publishes reports, and applies each topology received from changes, until ctx is cancelled.
func (v *Voter) Run(ctx context.Context, to position.ReportPublisher, changes <-chan *topology.Topology) error {
	own := crdt.Origin{Region: region.Witness, Epoch: 1}
	v.tracker.RecordCommit(&position.LocalState{Origin: own, Stored: crdt.Vector{}, Applied: crdt.Vector{}, OwnLogState: recovery.Verified})
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return v.election.Run(ctx) })
	g.Go(func() error { return v.tracker.PublishReports(ctx, to) })
	g.Go(func() error {
		// The tracker expects regular heartbeats from the database writer, and reports a stall without them. A witness
		// has no writer, so this loop sends them.
		beat := time.Tick(time.Second)
		for {
			select {
			case <-ctx.Done():
				return nil
			case <-beat:
				v.tracker.RecordWriterHeartbeat()
			case next := <-changes:
				if err := v.ApplyTopology(next); err != nil {
					v.deps.Reloads.RecordRefusal(v.deps.Logger, err)
				}
			}
		}
	})
	return g.Wait()
}

// Close ends the connections to the regions.
func (v *Voter) Close() {
	for _, p := range v.peers {
		p.Close()
	}
}
