package api_test

import (
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil/promlint"

	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestMain(m *testing.M) { regiontest.Main(m) }

// world is two regions, of which us owns every handle.
func world() *topology.Topology {
	return &topology.Topology{
		Regions: []topology.Region{{Name: "us"}, {Name: "eu"}},
		RTT:     map[string]time.Duration{"us-eu": time.Millisecond},
		Handles: topology.HandleSharding{Shards: 64, ShardsByHome: map[string]string{"us": "0-63"}},
	}
}

func newAPI(t testing.TB, m *fakeregion.Region, onGap func(uint64)) *api.API {
	t.Helper()
	return assemble(t, m, api.Config{OnStreamGap: onGap}, m.Snapshot)
}

func assemble(t testing.TB, m *fakeregion.Region, cfg api.Config, snapshot func(context.Context, string, io.Writer) error) *api.API {
	t.Helper()
	return build(t, m, cfg, func(p *api.Backends) { p.WriteSnapshot = snapshot })
}

// build makes an API of m, but for what change changes.
func build(t testing.TB, m *fakeregion.Region, cfg api.Config, change func(*api.Backends)) *api.API {
	t.Helper()
	h := handles.New(handles.Config{Region: "us", Topology: world}, handles.Dependencies{Writer: m, Reader: m, Positions: m})
	reg := prometheus.NewRegistry()
	cfg.Region, cfg.Registerer, cfg.Gatherer = "us", reg, reg
	if cfg.Topology == nil {
		cfg.Topology = world
	}
	parts := api.Backends{
		Writer: m, Reader: m, Positions: m, CountErasureMatches: m.Count, Handles: h, Audit: m, ReadLog: m.Log, WriteSnapshot: m.Snapshot, Status: m.Status, ErasureStatus: m.Erasure, UnfinishedErasures: m.Erasures,
		Escrow: m.EscrowManager(), StockReleaseRegion: m.Releaser, FreezeEscrow: m.Freeze,
	}
	change(&parts)
	return api.New(cfg, parts)
}

func serve(t testing.TB, m *fakeregion.Region) string {
	t.Helper()
	return listen(t, newAPI(t, m, nil))
}

func listen(t testing.TB, a *api.API) string {
	t.Helper()
	base, stop := start(t, a)
	t.Cleanup(func() {
		http.DefaultTransport.(*http.Transport).CloseIdleConnections()
		if err := stop(); err != nil {
			t.Error(err)
		}
	})
	return base
}

// start runs a until stop, which returns what Run does.
func start(t testing.TB, a *api.API) (base string, stop func() error) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- a.Run(ctx, l) }()
	return "http://" + l.Addr().String(), func() error {
		cancel()
		return <-ended
	}
}

func TestMetrics_Lint(t *testing.T) {
	base := serve(t, fakeregion.New("us"))
	_, page := ask(t, base, "GET /metrics", "")
	problems, err := promlint.New(strings.NewReader(page)).Lint()
	if err != nil || len(problems) > 0 {
		t.Errorf("got %v, %v, want none", problems, err)
	}
}

// Errors are counted by problem type, which distinguishes shed load from unknown outcomes.
func TestMetrics_CountProblems(t *testing.T) {
	m := fakeregion.New("us")
	base := serve(t, m)
	m.SetFaults(fakeregion.Faults{NotReadyReason: "it is behind"})
	ask(t, base, "GET /counter/a", "")
	ask(t, base, "POST /counter/a/incr", "")
	_, page := ask(t, base, "GET /metrics", "")
	for _, want := range []string{`pangea_problems_total{problem="not-ready"} 2`, `pangea_problems_total{problem="unknown-outcome"} 0`} {
		if !strings.Contains(page, want+"\n") {
			t.Errorf("no %s", want)
		}
	}
}
