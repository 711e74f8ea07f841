package links_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/region/topology"
)

// Toxiproxy takes 5 s for each chunk that it flushes to a closed connection, and serves no other call for that link.
func TestNetwork_HealsAtOnceAfterACutWithDataInFlight(t *testing.T) {
	const rtt, maxHealTime = 4 * time.Second, 4 * time.Second
	for name, fault := range map[string]struct {
		rtt  time.Duration
		rate int64
	}{"no other fault": {rtt: rtt}, "added latency": {rtt: 2 * rtt}, "a limit": {rate: 1}} {
		t.Run(name, func(t *testing.T) {
			n, topo := serve(t)
			topo.RTT["us-eu"] = rtt
			err := errors.Join(
				n.SetLatency(t.Context(), "us", "eu", fault.rtt, 0),
				n.LimitBandwidth(t.Context(), "us", "eu", links.OneWay, fault.rate))
			if err != nil {
				t.Fatal(err)
			}
			sendChunks(t, topo, 5)
			begun := time.Now()
			if err := errors.Join(n.Partition(t.Context(), "us", "eu", links.BothWays, links.Refuse), n.ClearAllFaults(t.Context())); err != nil {
				t.Fatal(err)
			}
			if took := time.Since(begun); took > maxHealTime {
				t.Errorf("the cut and the heal took %v, want at most %v", took, maxHealTime)
			}
			if got := find(t, n, "us_eu_http"); got.Health != links.Healthy || got.RTT != rtt || got.UpstreamLimitKBps != 0 {
				t.Errorf("the link is %+v, want it healthy and unlimited, with a round trip of %v", got, rtt)
			}
		})
	}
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
	api := httptest.NewServer(http.TimeoutHandler(blocked, time.Millisecond, ""))
	defer api.Close()
	defer api.CloseClientConnections()
	err := links.Open(&topology.Topology{Links: topology.LinkProxies{ToxiproxyAPI: api.URL}}).ClearAllFaults(t.Context())
	if want := "toxiproxy probably timed out"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

// sendChunks sends chunks of 1 KB from us to eu, far enough apart for toxiproxy to read each separately.
func sendChunks(t *testing.T, topo *topology.Topology, count int) {
	t.Helper()
	conn, err := dial(t, topo, "us", "eu", topology.HTTP)
	if err != nil {
		t.Fatal(err)
	}
	for range count {
		if _, err := conn.Write(make([]byte, 1000)); err != nil {
			t.Fatal(err)
		}
		time.Sleep(20 * time.Millisecond)
	}
}
