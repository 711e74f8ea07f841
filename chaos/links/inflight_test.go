package links_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	toxiproxy "github.com/Shopify/toxiproxy/v2/client"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/region/topology"
)

func TestNetwork_ChangesAtOnceWithDataInFlight(t *testing.T) {
	const rtt, maxChangeTime = 20 * time.Second, 10 * time.Second
	cut := func(n *links.Network, _ net.Conn) error {
		return n.Partition(t.Context(), "us", "eu", links.BothWays, links.Refuse)
	}
	ends := map[string]func(n *links.Network, receiver net.Conn) error{
		"a cut": cut,
		"a healed cut": func(n *links.Network, _ net.Conn) error {
			return errors.Join(cut(n, nil), n.Heal(t.Context(), "us", "eu"))
		},
		"a killed receiver": func(_ *links.Network, receiver net.Conn) error { return receiver.Close() },
		"an open receiver":  func(*links.Network, net.Conn) error { return nil },
	}
	for end, endConnection := range ends {
		for _, fault := range []struct {
			rtt  time.Duration
			rate int64
		}{{rtt, 0}, {rtt, 1}, {0, 1}} {
			t.Run(fmt.Sprintf("%s with %v and %d KBps", end, fault.rtt, fault.rate), func(t *testing.T) {
				t.Parallel()
				n, topo := serve(t)
				sender, receiver := connect(t, n, topo)
				must(t, n.SetLatency(t.Context(), "us", "eu", fault.rtt, 0), n.LimitBandwidth(t.Context(), "us", "eu", links.OneWay, fault.rate))
				sendChunks(t, sender, 8)
				begun := time.Now()
				must(t, endConnection(n, receiver), n.SetLatency(t.Context(), "us", "eu", 2*rtt, 0), n.ClearAllFaults(t.Context()))
				if took := time.Since(begun); took > maxChangeTime {
					t.Errorf("the changes took %v, want at most %v", took, maxChangeTime)
				}
				if got := find(t, n, "us_eu_http"); got.Health != links.Healthy || got.RTT != topo.RTT["us-eu"] || got.UpstreamLimitKBps != 0 {
					t.Errorf("the link is %+v, want it healthy and unlimited, with the configured round trip", got)
				}
			})
		}
	}
}

// The upstream toxics wait for the paused receiver, and deadlock if it dies meanwhile.
func TestNetwork_ChangesBeforeAPausedReceiver(t *testing.T) {
	changes := map[string]func(*links.Network) error{
		"latency": func(n *links.Network) error { return n.SetLatency(t.Context(), "us", "eu", 10*time.Millisecond, 0) },
		"limit":   func(n *links.Network) error { return n.LimitBandwidth(t.Context(), "us", "eu", links.OneWay, 1e6) },
	}
	for name, change := range changes {
		for _, dies := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, dies=%v", name, dies), func(t *testing.T) {
				t.Parallel()
				n, topo := serve(t)
				sender, receiver := connect(t, n, topo)
				sent := fillBuffers(t, sender)
				if dies {
					time.AfterFunc(50*time.Millisecond, func() { receiver.Close() })
				}
				must(t, change(n))
				must(t, n.SetLatency(t.Context(), "us", "eu", 20*time.Millisecond, 0), n.ClearAllFaults(t.Context()))
				if !dies {
					sender.Close()
					mustReceive(t, receiver, sent)
				}
			})
		}
	}
}

func TestNetwork_BlackholesAndHealsBeforeAPausedReceiver(t *testing.T) {
	n, topo := serve(t)
	sender, _ := connect(t, n, topo)
	fillBuffers(t, sender)
	for range 2 {
		must(t, n.Partition(t.Context(), "us", "eu", links.BothWays, links.Blackhole))
		must(t, n.LimitBandwidth(t.Context(), "us", "eu", links.BothWays, 100), n.ClearAllFaults(t.Context()))
	}
	if got := find(t, n, "us_eu_http"); got.Health != links.Healthy {
		t.Errorf("the link is %+v, want it healthy", got)
	}
}

// Pangea removes neither toxic, but a user of toxiproxy's API can.
func TestToxics_RemovalLeavesNoGap(t *testing.T) {
	for _, toxic := range []string{"latency_up", "limit_up"} {
		t.Run(toxic, func(t *testing.T) {
			t.Parallel()
			n, topo := serve(t)
			sender, receiver := connect(t, n, topo)
			must(t, n.LimitBandwidth(t.Context(), "us", "eu", links.OneWay, 1e6))
			sent := fillBuffers(t, sender)
			sender.Close()
			p, err := toxiproxy.NewClient(topo.Links.ToxiproxyAPI).Proxy("us_eu_http")
			must(t, err)
			removed := make(chan error, 1)
			go func() { removed <- p.RemoveToxic(toxic) }()
			time.Sleep(500 * time.Millisecond) // The toxic gives up waiting for the receiver after 100 ms.
			mustReceive(t, receiver, sent)
			must(t, <-removed)
		})
	}
}

func TestNetwork_ChangesLoseNoData(t *testing.T) {
	n, topo := serve(t)
	sender, receiver := connect(t, n, topo)
	sent := make([]byte, 64<<20) // This exceeds the buffers of toxiproxy and of the sockets.
	_, _ = rand.Read(sent)
	must(t, n.LimitBandwidth(t.Context(), "us", "eu", links.OneWay, 100))
	go func() { _, _ = sender.Write(sent); sender.Close() }()
	changed := make(chan error, 1)
	time.AfterFunc(time.Second, func() {
		changed <- errors.Join(
			n.SetLatency(t.Context(), "us", "eu", time.Second, 0),
			n.LimitBandwidth(t.Context(), "us", "eu", links.OneWay, 200),
			n.ClearAllFaults(t.Context()))
	})
	mustReceive(t, receiver, sent)
	must(t, <-changed)
}

// The limit has split a chunk and waits for a slow receiver, for which a second limit stands, when its rate is raised.
func TestNetwork_RaisesALimitBeforeASlowReceiver(t *testing.T) {
	n, topo := serve(t)
	sender, receiver := connect(t, n, topo)
	must(t, n.LimitBandwidth(t.Context(), "us", "eu", links.OneWay, 100))
	p, err := toxiproxy.NewClient(topo.Links.ToxiproxyAPI).Proxy("us_eu_http")
	must(t, err)
	_, err = p.AddToxic("slow_receiver", "bandwidth", "upstream", 1, toxiproxy.Attributes{"rate": 10})
	must(t, err)
	sendChunks(t, sender, 1)
	_, err = io.ReadFull(receiver, make([]byte, 3000))
	must(t, err, n.LimitBandwidth(t.Context(), "us", "eu", links.OneWay, 1e6))
	_, err = io.ReadFull(receiver, make([]byte, 32<<10-3000))
	must(t, err)
}

func TestNetwork_ChangingACutLinkKeepsItsOtherFaults(t *testing.T) {
	n, topo := serve(t)
	err := errors.Join(
		n.LimitBandwidth(t.Context(), "us", "eu", links.BothWays, 100),
		n.Partition(t.Context(), "us", "eu", links.BothWays, links.Refuse))
	want := find(t, n, "us_eu_http")
	want.RTT = time.Second
	if err := errors.Join(err, n.SetLatency(t.Context(), "us", "eu", want.RTT, 0)); err != nil {
		t.Fatal(err)
	}
	if got := find(t, n, "us_eu_http"); got != want {
		t.Errorf("the link is %+v, want %+v", got, want)
	}
	if err := n.Heal(t.Context(), "us", "eu"); err != nil {
		t.Fatal(err)
	}
	if got := mustPing(t, topo, "us", "eu", topology.HTTP).round(); got < want.RTT {
		t.Errorf("after the heal, the round trip took %v, want at least %v", got, want.RTT)
	}
}

func TestNetwork_HealingLeavesTheLatencyOfDataInFlight(t *testing.T) {
	const rtt = 2 * time.Second
	n, topo := serve(t)
	topo.RTT["us-eu"] = rtt
	if err := n.ResetLatency(t.Context()); err != nil {
		t.Fatal(err)
	}
	healed := make(chan error, 1)
	time.AfterFunc(rtt/10, func() { healed <- n.ClearAllFaults(t.Context()) })
	if got := mustPing(t, topo, "us", "eu", topology.HTTP).round(); got < rtt {
		t.Errorf("the round trip took %v, want at least %v", got, rtt)
	}
	if err := <-healed; err != nil {
		t.Fatal(err)
	}
}

// Toxiproxy wraps its API in the same handler, with a timeout of 25 s.
func TestNetwork_ExplainsATimeoutOfToxiproxy(t *testing.T) {
	blocked := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	const page = "<html></html>" // Toxiproxy's client does not close a body that is not JSON, so a longer one would leak.
	api := httptest.NewServer(http.TimeoutHandler(blocked, time.Millisecond, page))
	defer api.Close()
	defer api.CloseClientConnections()
	err := links.Open(&topology.Topology{Links: topology.LinkProxies{ToxiproxyAPI: api.URL}}).ClearAllFaults(t.Context())
	if want := "toxiproxy probably timed out"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

// connect returns both ends of a connection over the link us_eu_http.
func connect(t *testing.T, n *links.Network, topo *topology.Topology) (sender, receiver net.Conn) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer listener.Close()
	must(t, n.RedirectUpstreams(t.Context(), func(topology.Link) string { return listener.Addr().String() }))
	sender, err = dial(t, topo, "us", "eu", topology.HTTP)
	must(t, err)
	receiver, err = listener.Accept()
	must(t, err)
	t.Cleanup(func() { receiver.Close() })
	must(t, receiver.SetDeadline(time.Now().Add(time.Minute)))
	return sender, receiver
}

// sendChunks sends at least count chunks, because toxiproxy reads at most 32 KB at once. It then lets toxiproxy read them.
func sendChunks(t *testing.T, conn net.Conn, count int) {
	t.Helper()
	_, err := conn.Write(make([]byte, count*32<<10))
	must(t, err)
	time.Sleep(100 * time.Millisecond)
}

// fillBuffers writes random bytes until the connection has accepted none for half a second, and returns them.
func fillBuffers(t *testing.T, conn net.Conn) (sent []byte) {
	t.Helper()
	for chunk := make([]byte, 1<<20); ; {
		_, _ = rand.Read(chunk)
		must(t, conn.SetWriteDeadline(time.Now().Add(500*time.Millisecond)))
		size, err := conn.Write(chunk)
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			must(t, err)
		}
		if size == 0 {
			return sent
		}
		sent = append(sent, chunk[:size]...)
	}
}

// mustReceive reads the connection to its end, and compares the bytes with those sent.
func mustReceive(t *testing.T, conn net.Conn, sent []byte) {
	t.Helper()
	received, err := io.ReadAll(conn)
	must(t, err)
	if !bytes.Equal(received, sent) {
		t.Errorf("the %d bytes received differ from the %d bytes sent", len(received), len(sent))
	}
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}
