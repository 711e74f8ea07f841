package stream_test

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/tests/kit/logtest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// The server ends connections that are slow, that of its own region too. That must not end shipping.
func TestServer_ConnectsAgain(t *testing.T) {
	tier.Full(t)
	s := serve(t, config(t))
	l := openLog(t, s, us)
	recreate(t, l, 1)
	publish(t, l, records(us, 1, 1, 1))
	if err := s.Disconnect(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "an entry is published", func() bool {
		tail, err := l.Tail(t.Context()) // after an error the entry may be there
		return err == nil && l.Publish(t.Context(), records(us, tail.NextSeq, tail.NextSeq, 1)) == nil
	})
	eventually(t, "a report is sent", func() bool { return s.PublishReport(region.Report{Origin: us}) == nil })
}

// A peer whose credentials are refused for a while is let in as soon as they are valid. By default the client of NATS gives
// up for good when one server has refused it twice.
func TestPeer_OutlivesARefusal(t *testing.T) {
	opts := &server.Options{Host: "127.0.0.1", Port: server.RANDOM_PORT, Username: "eu", Password: "new", NoSigs: true}
	s, err := server.NewServer(opts)
	if err != nil {
		t.Fatal(err)
	}
	s.Start()
	t.Cleanup(func() { s.Shutdown(); s.WaitForShutdown() })
	if !s.ReadyForConnections(10 * time.Second) {
		t.Fatal("NATS has not started")
	}
	p, err := stream.Dial(stream.PeerConfig{
		LocalRegion: "eu", PeerRegion: "us", Address: "nats://eu:old@" + s.Addr().String(), Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	eventually(t, "it was refused often", func() bool {
		stats, err := s.Varz(nil)
		return err == nil && stats.TotalConnections > 4
	})
	changed := opts.Clone()
	changed.Password = "old"
	if err := s.ReloadOptions(changed); err != nil {
		t.Fatal(err)
	}
	select {
	case <-p.LinkUp():
	case <-time.After(10 * time.Second):
		t.Error("the peer is not let in")
	}
}

// A changed limit counts for a stream that exists. One that NATS refuses is logged, and shipping goes on.
func TestLog_TakesUpChangedLimits(t *testing.T) {
	cfg := config(t)
	s := serve(t, cfg)
	recreate(t, openLog(t, s, us), 1)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	log := &logtest.Log{}
	cfg.StreamBytes, cfg.Logger = 32<<20, slog.New(slog.NewTextHandler(log, nil))
	s = serve(t, cfg)
	l := openLog(t, s, us)
	if err := l.ExposeToPeers(t.Context()); err != nil {
		t.Fatal(err)
	}
	conn, err := nats.Connect(s.Address())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	js, err := jetstream.New(conn)
	if err != nil {
		t.Fatal(err)
	}
	info, err := js.Stream(t.Context(), "LOG_us")
	if err != nil {
		t.Fatal(err)
	}
	if got := info.CachedInfo().Config.MaxBytes; got != cfg.StreamBytes {
		t.Errorf("the stream holds %d bytes, want %d", got, cfg.StreamBytes)
	}
	cluster := join(t, stream.ClusterConfig{Region: "us", URL: "nats://" + s.Address(), Replicas: 3, Logger: cfg.Logger})
	eventually(t, "the cluster is reached", func() bool {
		_, err := cluster.Log(us).Tail(t.Context())
		return err == nil
	})
	for range 2 {
		if err := cluster.Log(us).ExposeToPeers(t.Context()); err != nil {
			t.Error(err)
		}
	}
	if n := strings.Count(log.String(), "refuses the limits"); n != 1 {
		t.Errorf("the refusal was logged %d times:\n%s", n, log)
	}
}
