package stream_test

import (
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/tier"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
)

// privateCA is a deployment that also trusts the CA of its NATS cluster.
type privateCA struct {
	world  *topology.Topology
	root   trusttest.IssuedCertificate
	remove func()
}

func newPrivateCA(t *testing.T) (ca privateCA) {
	tier.Full(t)
	t.Parallel()
	ca.world = trusttest.WithTLS(t, &topology.Topology{Regions: []topology.Region{{Name: "us", HTTP: "a:1", Router: "a:2"}, {Name: "eu", HTTP: "b:1", Router: "b:2"}}})
	ca.root, ca.remove = trusttest.AddRootCA(t, ca.world.TrustPath)
	return ca
}

// mutualTLS returns the TLS configuration of a NATS server.
func (ca privateCA) mutualTLS(t *testing.T, dnsNames ...string) *tls.Config {
	return &tls.Config{
		Certificates: []tls.Certificate{ca.root.Issue(t, trust.Identity{Kind: "nats"}, 1, time.Hour, dnsNames...).Certificate},
		ClientCAs:    trusttest.AnonymousClientTLS(t, ca.world).RootCAs, ClientAuth: tls.RequireAndVerifyClientCert,
	}
}

// connect connects the region us to the cluster at url.
func (ca privateCA) connect(t *testing.T, url string) *stream.Server {
	s, err := stream.ConnectCluster(stream.ClusterConfig{
		Region: "us", URL: url, StreamBytes: 8 << 20, Trust: trusttest.LoadCredentials(t, ca.world, trust.PeerIdentity("us")), Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

func startNATS(t *testing.T, options *server.Options) *server.Server {
	options.Host, options.NoSigs = "127.0.0.1", true
	s, err := server.NewServer(options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Shutdown)
	if s.Start(); !s.ReadyForConnections(20 * time.Second) {
		t.Fatal("NATS has not started")
	}
	return s
}

// hasRegion reports whether the region us has subscribed at s.
func hasRegion(s *server.Server) bool {
	connections, _ := s.Connz(nil)
	return slices.ContainsFunc(connections.Conns, func(c *server.ConnInfo) bool { return c.Name == "us" && c.NumSubs > 0 })
}

func portOf(s *server.Server) int { return s.Addr().(*net.TCPAddr).Port }

// A cluster has a private CA and mutual TLS. With the scheme nats, it may also have no TLS.
func TestAccess_TheTLSOfACluster(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		scheme string
		hasTLS bool
	}{"the URL asks for it": {"tls://", true}, "the server requires it": {"nats://", true}, "none": {"nats://", false}} {
		t.Run(name, func(t *testing.T) {
			ca, options := newPrivateCA(t), &server.Options{Port: -1}
			if c.hasTLS {
				options.TLSConfig = ca.mutualTLS(t)
			}
			cluster := startNATS(t, options)
			url, endLink := c.scheme+cluster.Addr().String(), cluster.Shutdown
			if c.hasTLS {
				endLink = ca.remove
			}
			endsWith(t, endLink, ca.connect(t, url), url, ca.world)
		})
	}
}

func TestAccess_TheSchemeTLSRefusesAPlaintextCluster(t *testing.T) {
	ca, cluster := newPrivateCA(t), startNATS(t, &server.Options{Port: -1})
	ca.connect(t, "tls://"+cluster.Addr().String())
	eventually(t, "the region tries three times", func() bool {
		stats, _ := cluster.Varz(nil)
		return stats.TotalConnections >= 3
	})
	if hasRegion(cluster) {
		t.Error("the region uses a plaintext connection")
	}
}

func TestAccess_FollowsAClusterThatEnablesTLS(t *testing.T) {
	ca, plaintext := newPrivateCA(t), startNATS(t, &server.Options{Port: -1})
	port := portOf(plaintext)
	ca.connect(t, "nats://"+plaintext.Addr().String())
	eventually(t, "the region connects without TLS", func() bool { return hasRegion(plaintext) })
	plaintext.Shutdown()
	secured := startNATS(t, &server.Options{Port: port, TLSConfig: ca.mutualTLS(t)})
	eventually(t, "the region connects with TLS", func() bool { return hasRegion(secured) })
}

// The certificates have only a DNS name, and the cluster advertises IP addresses.
func TestAccess_FailsOverToADiscoveredServer(t *testing.T) {
	t.Parallel()
	for _, scheme := range []string{"nats", "tls"} {
		t.Run(scheme, func(t *testing.T) {
			ca, route := newPrivateCA(t), server.ClusterOpts{Name: "nats", Host: "127.0.0.1", Port: -1}
			listed := startNATS(t, &server.Options{Port: -1, TLSConfig: ca.mutualTLS(t, "localhost"), Cluster: route})
			discovered := startNATS(t, &server.Options{
				Port: -1, TLSConfig: ca.mutualTLS(t, "localhost"), Cluster: route, Routes: server.RoutesFromStr("nats://" + listed.ClusterAddr().String()),
			})
			eventually(t, "the cluster forms", func() bool { return listed.NumRemotes() > 0 })
			ca.connect(t, fmt.Sprintf("%s://localhost:%d", scheme, portOf(listed)))
			eventually(t, "the region connects", func() bool { return hasRegion(listed) })
			listed.Shutdown()
			eventually(t, "the region fails over", func() bool { return hasRegion(discovered) })
		})
	}
}

// Only a discovered IP address is expected to have the host name of an earlier connection.
func TestAccess_VerifiesAListedIPAddressAsSuch(t *testing.T) {
	ca := newPrivateCA(t)
	named := startNATS(t, &server.Options{Port: -1, TLSConfig: ca.mutualTLS(t, "localhost")})
	port := portOf(named)
	ca.connect(t, fmt.Sprintf("nats://localhost:%[1]d,nats://127.0.0.1:%[1]d", port))
	eventually(t, "the region connects by host name", func() bool { return hasRegion(named) })
	named.Shutdown()
	unnamed := startNATS(t, &server.Options{Port: port, TLSConfig: ca.mutualTLS(t)})
	eventually(t, "the region connects by IP address", func() bool { return hasRegion(unnamed) })
}

// The greeting of a large cluster lists all of its servers. A long server name gives it that size.
func TestAccess_ReadsALongGreeting(t *testing.T) {
	ca := newPrivateCA(t)
	cluster := startNATS(t, &server.Options{Port: -1, TLSConfig: ca.mutualTLS(t), ServerName: strings.Repeat("n", 16<<10)})
	ca.connect(t, "nats://"+cluster.Addr().String())
	eventually(t, "the region connects", func() bool { return hasRegion(cluster) })
}

// A frozen server still accepts TCP connections.
func TestAccess_GivesUpAFrozenServerAfterTheDialTimeout(t *testing.T) {
	ca := newPrivateCA(t)
	frozen, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	held := make(chan time.Duration, 1)
	go func() {
		defer frozen.Close()
		c, _ := frozen.Accept()
		defer c.Close()
		begun := time.Now()
		_, _ = io.Copy(io.Discard, c)
		held <- time.Since(begun)
	}()
	ca.connect(t, "nats://"+frozen.Addr().String())
	if took := <-held; took > 4*time.Second {
		t.Errorf("the region waited %v, want 2 s", took)
	}
}
