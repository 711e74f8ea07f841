package witness_test

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/witness"
	"github.com/pangea-db/pangea/tests/kit/porttest"
)

// A witness that gets another topology.yaml while it runs says so in its reports: the regions agree on what the file says when
// all have the same.
func TestWitness_ReportsTheTopologyThatItHasTakenUp(t *testing.T) {
	t.Parallel()
	at := topology.Witness{HTTP: porttest.Address(t), NATS: porttest.Address(t)}
	file := func(eu, us string) *topology.Topology {
		return &topology.Topology{
			Regions: []topology.Region{{Name: "eu", HTTP: "127.0.0.1:9", NATS: "127.0.0.1:9"}, {Name: "us", HTTP: "127.0.0.1:9", NATS: "127.0.0.1:9"}},
			Handles: topology.HandleSharding{Shards: 4, ShardsByHome: map[string]string{"eu": eu, "us": us}},
			Witness: &at,
			RTT:     map[string]time.Duration{"eu-us": time.Millisecond},
		}
	}
	was, next := file("0-1", "2-3"), file("0-2", "3")
	changes := make(chan *topology.Topology)
	w, err := witness.New(witness.Config{Topology: was, Reloads: &topology.ReloadFeed{Topologies: changes}, Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- w.Run(ctx) }()
	defer func() { stop(); <-ended }()

	reports := make(chan region.Report, 100)
	peer, err := stream.Dial(stream.PeerConfig{
		LocalRegion: "us", PeerRegion: region.Witness, Address: at.NATS, Logger: slog.New(slog.DiscardHandler), OnReport: func(r region.Report) { reports <- r },
	})
	if err != nil {
		t.Fatal(err)
	}
	defer peer.Close()
	await := func(want string) {
		t.Helper()
		last := ""
		for timeout := time.After(10 * time.Second); last != want; {
			select {
			case r := <-reports:
				last = r.WorldDigest
			case <-timeout:
				t.Fatalf("it reports the topology %q, want %q", last, want)
			}
		}
	}
	await(was.World().Digest)
	changes <- next
	await(next.World().Digest)
}
