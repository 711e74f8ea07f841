package alone

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/region/topology"
)

// withFakePeers replaces the peer regions with fake peers, and calls do once the region under test treats them as
// healthy. The peers must start as real regions, because a new cluster needs their votes in its first election.
func withFakePeers(ctx context.Context, w *experiment.World, do func(context.Context, []*fakePeer) error) error {
	dir, err := os.MkdirTemp("", "pangea-alone-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	all, ctx := errgroup.WithContext(ctx)
	var fakePeers []*fakePeer
	for _, peer := range w.Topology.Regions[1:] {
		p, err := replacePeer(ctx, w, peer, filepath.Join(dir, peer.Name))
		if err != nil {
			stop()
			return errors.Join(fmt.Errorf("replace %s by a player: %w", peer.Name, err), all.Wait())
		}
		defer p.streamServer.Close()
		fakePeers = append(fakePeers, p)
		all.Go(func() error { return p.sendReports(ctx) })
		all.Go(func() error { return p.followRegion(ctx, w.Topology) })
	}
	all.Go(func() error {
		defer stop()
		if err := finishPeerReplacement(ctx, w); err != nil {
			return err
		}
		return do(ctx, fakePeers)
	})
	return all.Wait()
}

// finishPeerReplacement kills the routers and databases of the replaced peers, and checks that the region under test treats the
// fake peers as healthy.
func finishPeerReplacement(ctx context.Context, w *experiment.World) error {
	for _, peer := range w.Topology.Regions[1:] {
		if err := errors.Join(w.Processes.Kill("router-"+peer.Name), w.Processes.Kill("postgres-"+peer.Name)); err != nil {
			return err
		}
	}
	if why := diagnoseFakePeers(ctx, w); why != "" {
		return errors.New("the region does not accept the players as its peers: " + why)
	}
	return nil
}

// replacePeer kills peer right after its next status report, and starts a fake peer that continues from that report.
// The switch must take less than position.FailoverTimeout, or the region under test would start an election.
func replacePeer(ctx context.Context, w *experiment.World, peer topology.Region, dir string) (*fakePeer, error) {
	last, err := awaitStatusReport(ctx, peer)
	if err != nil {
		return nil, err
	}
	if err := w.Processes.Kill("region-" + peer.Name); err != nil {
		return nil, err
	}
	server, err := stream.Serve(ctx, stream.Config{
		Region: peer.Name, ListenAddress: peer.NATS, StoreDir: dir, StreamBytes: 1 << 30, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		return nil, err
	}
	log := server.Log(last.Origin)
	if err := errors.Join(log.Recreate(ctx, 1), log.ExposeToPeers(ctx)); err != nil {
		return nil, errors.Join(err, server.Close())
	}
	last.Checksums = map[crdt.Origin]region.Checksum{}
	return &fakePeer{name: peer.Name, streamServer: server, reportRequests: make(chan struct{}, 1), nextReport: last}, nil
}

func awaitStatusReport(ctx context.Context, of topology.Region) (region.Report, error) {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	reports := make(chan region.Report)
	link, err := dialStream(ctx, stream.PeerConfig{LocalRegion: "tape", PeerRegion: of.Name, Address: of.NATS, OnReport: func(r region.Report) {
		select {
		case reports <- r:
		default:
		}
	}})
	if err != nil {
		return region.Report{}, err
	}
	defer link.Close()
	select {
	case r := <-reports:
		return r, nil
	case <-ctx.Done():
		return region.Report{}, fmt.Errorf("wait for a report: %w", ctx.Err())
	}
}

// followRegion receives the status reports and the log of the region under test over the simulated network link, until ctx
// ends.
func (p *fakePeer) followRegion(ctx context.Context, world *topology.Topology) error {
	name := regionUnderTest(world).Name
	link, err := dialStream(ctx, stream.PeerConfig{LocalRegion: p.name, PeerRegion: name, Address: world.Address(p.name, name, topology.NATS), OnReport: p.receiveReport})
	if err != nil {
		return err
	}
	defer link.Close()
	for {
		if err := p.followLog(ctx, link); ctx.Err() != nil {
			return nil
		} else if !errors.Is(err, stream.ErrHeartbeatsStopped) && !errors.Is(err, stream.ErrLinkLost) {
			return fmt.Errorf("%s reads the region's log: %w", p.name, err)
		}
		select {
		case <-link.LinkUp():
		case <-ctx.Done():
		}
	}
}

// diagnoseFakePeers returns "" if the region under test treats the fake peers as healthy, and otherwise describes the
// symptom.
func diagnoseFakePeers(ctx context.Context, w *experiment.World) string {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	base, write := "http://"+regionUnderTest(w.Topology).HTTP, request.AddToCounter("alone", 1)
	write.Ack, write.WaitSeconds = "all", 10
	if _, err := request.Do(ctx, request.NewClientWithoutProxy(), base, write); err != nil {
		return "a write with X-Ack: all fails: " + err.Error()
	}
	if err := w.CheckHandleOwners([]string{regionUnderTest(w.Topology).Name}, w.Topology.RegionNames()); err != nil {
		return err.Error()
	}
	return ""
}

// awaitReplayApplied waits until the region under test has applied all log entries that the fake peers have published.
func awaitReplayApplied(ctx context.Context, w *experiment.World, fakePeers []*fakePeer) error {
	played := crdt.Vector{}
	for _, p := range fakePeers {
		r := p.currentReport()
		played[r.Origin] = r.Head.Seq
	}
	var applied crdt.Vector
	err := experiment.PollUntil(ctx, waitTimeout, 10*time.Millisecond, func() (done bool, err error) {
		applied, err = w.AppliedVector(regionUnderTest(w.Topology).Name)
		return applied.Covers(played), err
	})
	if err != nil {
		return fmt.Errorf("the region lacks %d played entries: %w", applied.Missing(played), err)
	}
	return nil
}
