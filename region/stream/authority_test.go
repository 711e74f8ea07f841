package stream_test

import (
	"log/slog"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/tier"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
)

// endsWith connects eu to an address, and checks that remove ends the link. Meanwhile own publishes reports, which eu must receive at first.
func endsWith(t *testing.T, remove func(), own *stream.Server, address string, ofEU *topology.Topology) {
	gotReports := make(chan bool, 1000)
	p, err := stream.Dial(stream.PeerConfig{
		LocalRegion: "eu", PeerRegion: "us", Address: address, Trust: trusttest.WatchCredentials(t, ofEU, trust.PeerIdentity("eu")), Logger: slog.New(slog.DiscardHandler),
		OnReport: func(region.Report) { gotReports <- true },
	})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	await := func(failure string, done func() bool) {
		for tick, limit := time.Tick(50*time.Millisecond), time.Now().Add(20*time.Second); !done(); <-tick {
			if err := own.PublishReport(region.Report{Origin: us}); time.Now().After(limit) {
				t.Fatal(failure, err)
			}
		}
	}
	await("no report arrives", func() bool { return len(gotReports) > 0 && p.Connected() })
	remove()
	await("the link is still up", func() bool { return !p.Connected() })
}

func TestAccess_EndsWithTheAuthorityOfAPeer(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	s, world := securedServer(t)
	root, remove := trusttest.AddRootCA(t, world.TrustPath)
	ofEU, c := trusttest.CopyCredentials(t, world), root.Issue(t, trust.PeerIdentity("eu"), 1, time.Hour)
	trusttest.ReplaceFile(t, trust.CertificateFile(ofEU.TrustPath, trust.PeerIdentity("eu")), c.ChainPEM+c.KeyPEM)
	endsWith(t, remove, s, s.Address(), ofEU)
}
