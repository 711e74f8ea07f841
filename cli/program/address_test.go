package program_test

import (
	"context"
	"log/slog"
	"net"
	"testing"
	"time"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/region/topology"
)

// A service whose name cannot be resolved at first waits for that, and has systemd regard it as started.
func TestWaitAddresses_UntilTheNameServerIsBack(t *testing.T) {
	addresses := make(chan [4]byte, 1)
	serveNames(t, func(string) ([4]byte, bool) {
		select {
		case a := <-addresses:
			addresses <- a
			return a, true
		default:
			return [4]byte{}, false
		}
	})
	systemd, err := net.ListenPacket("unixgram", t.TempDir()+"/notify")
	if err != nil {
		t.Fatal(err)
	}
	defer systemd.Close()
	t.Setenv("NOTIFY_SOCKET", systemd.LocalAddr().String())
	ended := make(chan error, 1)
	go func() {
		ended <- program.WaitUntilBindable(t.Context(), slog.New(slog.DiscardHandler), "eu.example.com:8101")
	}()
	received := make([]byte, 100)
	if n, _, err := systemd.ReadFrom(received); err != nil || string(received[:n]) != "READY=1" {
		t.Errorf("systemd received %q, %v", received[:n], err)
	}
	select {
	case err := <-ended:
		t.Fatalf("it waits no more: %v", err)
	case <-time.After(100 * time.Millisecond):
	}
	addresses <- [4]byte{127, 0, 0, 1}
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// A machine whose hosts file has its own name as 127.0.1.1 would be reached by nobody else.
func TestCheckReachable(t *testing.T) {
	serveNames(t, func(name string) ([4]byte, bool) {
		if name == "far.example.com." {
			return [4]byte{192, 0, 2, 1}, true
		}
		return [4]byte{127, 0, 1, 1}, true
	})
	for what, c := range map[string]struct {
		own, other string
		fails      bool
	}{
		"a name that is loopback here":  {"eu.example.com:8101", "far.example.com:8102", true},
		"all regions on one machine":    {"eu.example.com:8101", "us.example.com:8102", false},
		"a loopback address on purpose": {"127.0.0.1:8101", "far.example.com:8102", false},
		"an address of the network":     {"far.example.com:8101", "us.example.com:8102", false},
	} {
		world := &topology.Topology{Regions: []topology.Region{{Name: "eu", HTTP: c.own}, {Name: "us", HTTP: c.other}}}
		if err := program.CheckNotResolvedToLoopback(t.Context(), world, c.own); (err != nil) != c.fails {
			t.Errorf("%s: %v", what, err)
		}
	}
}

// serveNames has the process ask a name server of the test's own, which fails if find returns false.
func serveNames(t *testing.T, find func(name string) ([4]byte, bool)) {
	t.Helper()
	server, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	usual := net.DefaultResolver
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "udp", server.LocalAddr().String())
	}}
	t.Cleanup(func() { net.DefaultResolver = usual; server.Close() })
	go func() {
		for packet := make([]byte, 512); ; {
			n, from, err := server.ReadFrom(packet)
			var m dnsmessage.Message
			if err != nil || m.Unpack(packet[:n]) != nil {
				return
			}
			q := m.Questions[0]
			m.Response, m.Additionals = true, nil
			if a, ok := find(q.Name.String()); !ok {
				m.RCode = dnsmessage.RCodeServerFailure
			} else if q.Type == dnsmessage.TypeA {
				m.Answers = []dnsmessage.Resource{{Header: dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class}, Body: &dnsmessage.AResource{A: a}}}
			}
			response, _ := m.Pack()
			_, _ = server.WriteTo(response, from)
		}
	}()
}
