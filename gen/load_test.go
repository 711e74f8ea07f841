package gen

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// region is an HTTP server that counts as a region does and responds as badly
// as one can: the responses to some writes never come, after or before they count.
type region struct {
	*httptest.Server
	mu       sync.Mutex
	requests int
	applied  map[string]int64
	keys     map[string]bool // idempotency keys of what was applied
	cut      int             // requests whose connection was cut
	refused  int
}

func startRegion(t *testing.T) *region {
	t.Helper()
	r := &region{applied: map[string]int64{}, keys: map[string]bool{}}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /counter/{key}/{op}", r.write)
	r.serveLedger(mux)
	r.Server = httptest.NewServer(mux)
	t.Cleanup(r.Close)
	return r
}

func (r *region) write(w http.ResponseWriter, req *http.Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var body struct{ By int64 }
	if err := json.NewDecoder(req.Body).Decode(&body); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if req.PathValue("op") == "decr" {
		body.By = -body.By
	}
	r.requests++
	w.Header().Set("X-Served-By", "us")
	if once := req.Header.Get("Idempotency-Key"); once != "" {
		if r.keys[once] {
			return
		}
		r.keys[once] = r.requests%10 != 6 && r.requests%10 != 9
	}
	switch r.requests % 10 {
	case 3: // lost after it was applied
		r.applied[req.PathValue("key")] += body.By
		r.cut++
		panic(http.ErrAbortHandler)
	case 6: // lost before
		r.cut++
		panic(http.ErrAbortHandler)
	case 9:
		r.refused++
		w.WriteHeader(http.StatusServiceUnavailable)
	default:
		r.applied[req.PathValue("key")] += body.By
	}
}

func counters(t *testing.T, rate float64, duration time.Duration, urls ...string) Config {
	t.Helper()
	mix, err := workload.ParseMix("counter=1")
	if err != nil {
		t.Fatal(err)
	}
	cfg := Config{
		Workload:     workload.Config{Seed: 7, KeysPerClass: 100, ZipfExponent: 1.1, Mix: mix, KeyPrefix: "g7-"},
		OpsPerSecond: rate, Duration: duration,
	}
	for i, url := range urls {
		cfg.Targets = append(cfg.Targets, Endpoint{Name: fmt.Sprintf("place %d", i), URL: url})
	}
	return cfg
}

func newLoad(t *testing.T, cfg Config) *Load {
	t.Helper()
	l, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func TestLoad_CountsOutcomes(t *testing.T) {
	r := startRegion(t)
	result := newLoad(t, counters(t, 1000, time.Second, r.URL, r.URL, r.URL)).Run(t.Context())
	total := result.Report.Total
	if total.Count != 1000 || r.requests != 1000 {
		t.Errorf("sent %d, the server saw %d, want 1000 each", total.Count, r.requests)
	}
	if int(total.UnknownOutcomeCount) != r.cut || int(total.UnavailableCount) != r.refused || total.RefusedCount != 0 {
		t.Errorf("got %d with unknown outcome, %d unavailable, %d refused; the server cut %d, responded 503 to %d",
			total.UnknownOutcomeCount, total.UnavailableCount, total.RefusedCount, r.cut, r.refused)
	}
	if got := int(result.CounterTally.UnknownOutcomeWrites); got != r.cut {
		t.Errorf("the tally has %d with unknown outcome, want %d", got, r.cut)
	}
	for key, value := range r.applied {
		if low, high := result.CounterTally.Counters[key].ExpectedRange(); value < low || value > high {
			t.Errorf("%s: the server has %d, the tally says %d to %d", key, value, low, high)
		}
	}
	served := uint64(0)
	for _, p := range result.Report.Targets {
		served += p.ResponsesByRegion["us"]
	}
	if want := uint64(r.requests - r.cut); served != want {
		t.Errorf("served by us: got %d responses, want %d", served, want)
	}
}

// A client that repeats knows in the end what came of each write, and none counts twice.
func TestLoad_RepeatsWhatIsUnknown(t *testing.T) {
	r := startRegion(t)
	cfg := counters(t, 500, time.Second, r.URL)
	cfg.RetryWindow = time.Minute
	result := newLoad(t, cfg).Run(t.Context())
	if r.cut == 0 || result.CounterTally.UnknownOutcomeWrites != 0 {
		t.Errorf("the server cut %d requests, and %d writes have an unknown outcome", r.cut, result.CounterTally.UnknownOutcomeWrites)
	}
	for key, value := range r.applied {
		if low, high := result.CounterTally.Counters[key].ExpectedRange(); low != value || high != value {
			t.Errorf("%s: the server has %d, the tally says %d to %d", key, value, low, high)
		}
	}
}

func TestLoad_SameSeedSameWrites(t *testing.T) {
	var sums [2]measure.CounterSums
	for i, rate := range []float64{500, 2000} {
		server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		cfg := counters(t, rate, time.Duration(500/rate*float64(time.Second)), server.URL)
		sums[i] = newLoad(t, cfg).Run(t.Context()).CounterTally.Sum()
		server.Close()
	}
	if sums[0] != sums[1] || sums[0].AckedIncrements == 0 {
		t.Errorf("500 operations at 500/s and at 2000/s: got %+v and %+v, want the same", sums[0], sums[1])
	}
}

// A server that does not respond for a while must show in the latencies of all
// the operations that were due meanwhile, and in the longest gap.
func TestLoad_SaturationIsReported(t *testing.T) {
	release := make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-release }))
	defer server.Close()
	cfg := counters(t, 200, time.Second, server.URL)
	cfg.MaxInFlight = 10
	time.AfterFunc(500*time.Millisecond, func() { close(release) })
	report := newLoad(t, cfg).Run(t.Context()).Report
	if report.Total.SuccessCount != 200 {
		t.Errorf("got %d ok, want 200", report.Total.SuccessCount)
	}
	if report.Pacing.OpsDelayedBySaturation == 0 || !report.GeneratorSaturated() {
		t.Errorf("got pacing %+v, want it saturated", report.Pacing)
	}
	if p50 := report.Total.P50; p50 < time.Millisecond || report.Total.P95 < 400*time.Millisecond {
		t.Errorf("got p50 %v, p95 %v: the stall is missing from the latencies", p50, report.Total.P95)
	}
	if gap := report.Targets[0].LongestOutage.Length; gap < 400*time.Millisecond {
		t.Errorf("longest gap: got %v, want about 500ms", gap)
	}
}

func TestLoad_CancelledRunReports(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { cancel() }))
	defer server.Close()
	result := newLoad(t, counters(t, 100, time.Hour, server.URL)).Run(ctx)
	if n := result.Report.Total.SuccessCount; n == 0 || n > 1000 {
		t.Errorf("got %d operations completed, want a few", n)
	}
}

func TestResult_FileHoldsTheTally(t *testing.T) {
	r := startRegion(t)
	result := newLoad(t, counters(t, 500, 200*time.Millisecond, r.URL)).Run(t.Context())
	path, err := result.Write(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	read, err := ReadResult(path)
	if err != nil {
		t.Fatal(err)
	}
	got := read.CounterTally
	if got.Sum() != result.CounterTally.Sum() || len(got.Counters) != len(result.CounterTally.Counters) || got.UnknownOutcomeWrites != result.CounterTally.UnknownOutcomeWrites {
		t.Errorf("read %+v of %d counters, wrote %+v of %d", got.Sum(), len(got.Counters), result.CounterTally.Sum(), len(result.CounterTally.Counters))
	}
}

func TestNew_RefusesBadConfig(t *testing.T) {
	for name, change := range map[string]func(*Config){
		"rate":     func(c *Config) { c.OpsPerSecond = 0 },
		"duration": func(c *Config) { c.Duration = -time.Second },
		"no operation": func(c *Config) {
			c.OpsPerSecond, c.Duration = 1, time.Millisecond
		},
		"no router": func(c *Config) { c.Targets = nil },
		"want":      func(c *Config) { c.Targets[0].URL = "localhost" },
		"ack":       func(c *Config) { c.AckLevel = "nobody" },
		"in flight": func(c *Config) { c.MaxInFlight = -1 },
		"timeout":   func(c *Config) { c.Timeout = -1 },
		"zipf":      func(c *Config) { c.Workload.ZipfExponent = 0.5 },
		"repeat":    func(c *Config) { c.RetryWindow = -1 },
		"regions":   func(c *Config) { c.Regions = []Endpoint{{Name: "us", URL: "us"}} },
	} {
		cfg := counters(t, 1, time.Minute, "http://127.0.0.1:1")
		change(&cfg)
		if _, err := New(cfg); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: got error %v, want one that names it", name, err)
		}
	}
}
