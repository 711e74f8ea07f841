package stream_test

import (
	"crypto/tls"
	"log/slog"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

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

// A cluster has a private CA and mutual TLS. With the scheme nats, it may also have no TLS.
func TestAccess_TheTLSOfACluster(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	for name, c := range map[string]struct {
		scheme string
		hasTLS bool
	}{"the URL asks for it": {"tls://", true}, "the server requires it": {"nats://", true}, "none": {"nats://", false}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			world := trusttest.WithTLS(t, &topology.Topology{Regions: []topology.Region{{Name: "us", HTTP: "a:1", Router: "a:2"}, {Name: "eu", HTTP: "b:1", Router: "b:2"}}})
			root, removeCA := trusttest.AddRootCA(t, world.TrustPath)
			options := &server.Options{Host: "127.0.0.1", Port: -1, NoSigs: true}
			if c.hasTLS {
				options.TLSConfig = &tls.Config{
					Certificates: []tls.Certificate{root.Issue(t, trust.Identity{Kind: "nats"}, 1, time.Hour).Certificate},
					ClientCAs:    trusttest.AnonymousClientTLS(t, world).RootCAs, ClientAuth: tls.RequireAndVerifyClientCert,
				}
			}
			cluster, err := server.NewServer(options)
			if err != nil {
				t.Fatal(err)
			}
			defer cluster.Shutdown()
			if cluster.Start(); !cluster.ReadyForConnections(20 * time.Second) {
				t.Fatal("NATS has not started")
			}
			url := c.scheme + cluster.Addr().String()
			s, err := stream.ConnectCluster(stream.ClusterConfig{
				Region: "us", URL: url, StreamBytes: 8 << 20, Trust: trusttest.LoadCredentials(t, world, trust.PeerIdentity("us")), Logger: slog.New(slog.DiscardHandler),
			})
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			endLink := cluster.Shutdown
			if c.hasTLS {
				endLink = removeCA
			}
			endsWith(t, endLink, s, url, world)
		})
	}
}
