package stream_test

import (
	"crypto/tls"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/tier"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
)

// securedServer runs the embedded server of us, in a world with TLS only.
func securedServer(t *testing.T) (*stream.Server, *topology.Topology) {
	world := trusttest.WithTLS(t, &topology.Topology{Regions: []topology.Region{{Name: "us", HTTP: "a:1", Router: "a:2"}, {Name: "eu", HTTP: "b:1", Router: "b:2"}}})
	s, err := stream.Serve(t.Context(), stream.Config{
		Region: "us", ListenAddress: "127.0.0.1:0", StoreDir: t.TempDir(), StreamBytes: 8 << 20, Trust: trusttest.WatchCredentials(t, world, trust.PeerIdentity("us")), Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s, world
}

func TestAccess_IsForRegionsAndTheWitness(t *testing.T) {
	t.Parallel()
	s, world := securedServer(t)
	for who, config := range map[string]*tls.Config{
		"no certificate":    trusttest.AnonymousClientTLS(t, world),
		"an operator":       trusttest.ClientTLS(t, world, world.TrustPath, trust.Identity{Kind: "operator", Name: "eu"}),
		"a router":          trusttest.ClientTLS(t, world, world.TrustPath, trust.Identity{Kind: trust.KindRouter, Name: "eu"}),
		"another authority": trusttest.ClientTLS(t, world, trusttest.WithTLS(t, world).TrustPath, trust.PeerIdentity("eu")),
	} {
		if conn, err := nats.Connect(s.Address(), nats.Secure(config), nats.NoReconnect()); err == nil {
			conn.Close()
			t.Errorf("%s is admitted", who)
		}
	}
}

func TestAccess_APeerOnlyReads(t *testing.T) {
	t.Parallel()
	s, world := securedServer(t)
	for reader, subjects := range map[string][]string{
		"eu":           {"log.us", "position.us", "position.eu", "$JS.API.STREAM.PURGE.LOG_us", "$JS.API.STREAM.CREATE.x", "$JS.API.CONSUMER.DELETE.LOG_us.ap-session", "_INBOX.ap.x"},
		region.Witness: {"position.us", "$JS.API.STREAM.INFO.LOG_us", "$JS.API.CONSUMER.CREATE.LOG_us.witness-session"},
	} {
		refused := make(chan error, 1)
		conn, err := nats.Connect(s.Address(), nats.Secure(trusttest.ClientTLS(t, world, world.TrustPath, trust.PeerIdentity(reader))),
			nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { refused <- err }))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		want := func(what string, err error) {
			select {
			case why := <-refused:
				if err != nil || !errors.Is(why, nats.ErrPermissionViolation) {
					t.Errorf("%s, %s: %v, %v", reader, what, err, why)
				}
			case <-time.After(10 * time.Second):
				t.Errorf("%s may use %s", reader, what)
			}
		}
		for _, subject := range subjects {
			want(subject, conn.Publish(subject, []byte("{}")))
		}
		for _, subject := range []string{"log.us", "_INBOX.>", ">"} {
			_, err := conn.SubscribeSync(subject)
			want(subject, err)
		}
	}
}

// A region believes a report only if it comes from the region that it names, by a server with that region's certificate.
func TestAccess_ReportsAreThoseOfThePeer(t *testing.T) {
	t.Parallel()
	s, world := securedServer(t)
	gotReports := make(chan string, 16)
	dial := func(name string) *stream.Peer {
		p, err := stream.Dial(stream.PeerConfig{
			LocalRegion: "eu", PeerRegion: name, Address: s.Address(), Trust: trusttest.LoadCredentials(t, world, trust.PeerIdentity("eu")), Logger: slog.New(slog.DiscardHandler),
			OnReport: func(r region.Report) { gotReports <- r.Origin.Region },
		})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(p.Close)
		return p
	}
	ap, us := dial("ap"), dial("us")
	for <-us.LinkUp(); len(gotReports) == 0; time.Sleep(100 * time.Millisecond) {
		for _, name := range []string{"ap", "us"} {
			if err := s.PublishReport(region.Report{Origin: crdt.Origin{Region: name, Epoch: 1}}); err != nil {
				t.Fatal(err)
			}
		}
	}
	if name := <-gotReports; name != "us" || ap.Connected() {
		t.Errorf("received a report of %s; the server of us counts as that of ap: %t", name, ap.Connected())
	}
}

// A revoked certificate ends the links that are open, also if only one side knows of it, and makes no new one.
func TestAccess_EndsWithARevocation(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	for _, revoked := range []string{"us", "eu"} {
		t.Run(revoked, func(t *testing.T) {
			t.Parallel()
			s, world := securedServer(t)
			ofEU := trusttest.CopyCredentials(t, world)
			p, err := stream.Dial(stream.PeerConfig{
				LocalRegion: "eu", PeerRegion: "us", Address: s.Address(), Trust: trusttest.WatchCredentials(t, ofEU, trust.PeerIdentity("eu")), Logger: slog.New(slog.DiscardHandler),
			})
			if err != nil {
				t.Fatal(err)
			}
			defer p.Close()
			<-p.LinkUp()
			trusttest.Revoke(t, map[string]*topology.Topology{"us": ofEU, "eu": world}[revoked], trust.PeerIdentity(revoked))
			for limit := time.Now().Add(20 * time.Second); p.Connected(); time.Sleep(50 * time.Millisecond) {
				if err := s.PublishReport(region.Report{Origin: us}); err != nil || time.Now().After(limit) {
					t.Fatalf("the link is still up: %v", err)
				}
			}
			select {
			case <-p.LinkUp():
				t.Error("the link is up again")
			case <-time.After(time.Second):
			}
		})
	}
}
