package load_test

import (
	"cmp"
	"context"
	"errors"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/porttest"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

func TestMain(m *testing.M) { regiontest.Main(m) }

// send sends one write at a time, unless the load says how many.
func send(t *testing.T, l load.Load, addresses ...string) load.ResponseStats {
	t.Helper()
	tier.Program(t, "wrk")
	responses, err := complete(l).Send(t.Context(), at(addresses...)...)
	if err != nil {
		t.Fatal(err)
	}
	return responses
}

func complete(l load.Load) load.Load {
	l.Operation, l.RowsPerRequest, l.Connections = cmp.Or(l.Operation, load.Put), max(1, l.RowsPerRequest), max(1, l.Connections)
	l.Duration = cmp.Or(l.Duration, time.Second)
	return l
}

// at are regions with those addresses.
func at(addresses ...string) (regions []topology.Region) {
	for _, address := range addresses {
		regions = append(regions, topology.Region{Name: "us", HTTP: address})
	}
	return regions
}

// Whatever is counted as written is in the region's log, and no more than what may
// have been under way at the end is there besides (I1).
func TestLoad_WritesAreInTheLog(t *testing.T) {
	const connections, rows = 4, 20
	for name, l := range map[string]load.Load{
		"put":        {Operation: load.Put},
		"large put":  {Operation: load.Put, ValueBytes: 500},
		"incr":       {Operation: load.Incr},
		"mixed":      {Operation: load.Mixed},
		"batch put":  {Operation: load.Put, RowsPerRequest: rows},
		"batch incr": {Operation: load.Incr, RowsPerRequest: rows},
	} {
		t.Run(name, func(t *testing.T) {
			w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
			l.Connections = connections
			r := send(t, l, strings.TrimPrefix(w.URL("us", ""), "http://"))
			committed := w.Status(t, "us").Head.Ordinal
			if r.Writes == 0 || committed < r.Writes || committed > r.Writes+connections*uint64(max(1, l.RowsPerRequest)) {
				t.Errorf("%d writes were acknowledged and %d committed", r.Writes, committed)
			}
			if r.Failed() != 0 || r.P99 == 0 {
				t.Errorf("got %+v, want a latency and no errors", r)
			}
		})
	}
}

// serve responds with the status and counts the requests.
func serve(t *testing.T, status int, body string) (address string, served *atomic.Uint64) {
	t.Helper()
	served = &atomic.Uint64{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		served.Add(1)
		w.WriteHeader(status)
		_, _ = w.Write([]byte(body))
	}))
	t.Cleanup(server.Close)
	return strings.TrimPrefix(server.URL, "http://"), served
}

func TestLoad_FailuresAreNoWrites(t *testing.T) {
	refuses, _ := serve(t, http.StatusServiceUnavailable, "")
	mixed, _ := serve(t, http.StatusOK, "{\"status\":200}\n{\"status\":503,\"type\":\"x\"}\n")
	total := send(t, load.Load{}, refuses, refuses)
	if total.Writes != 0 || total.Errors["status"] != total.Requests || total.Requests == 0 {
		t.Errorf("got %+v, want only errors", total)
	}
	r := send(t, load.Load{RowsPerRequest: 2}, mixed)
	if r.Writes == 0 || r.Errors["503"] < r.Writes || r.Failed() != r.Errors["503"] {
		t.Errorf("got %+v, want half of the lines failed", r)
	}
}

func TestLoad_KeepsThePace(t *testing.T) {
	address, served := serve(t, http.StatusOK, "")
	send(t, load.Load{Rate: 100, Connections: 4, Duration: 2 * time.Second}, address)
	if n := served.Load(); n < 150 || n > 210 {
		t.Errorf("%d requests in 2 s at 100 per second", n)
	}
}

// The distribution is the one that pgbench documents: with the exponent s, the first
// key is 2^s times as frequent as the second.
func TestLoad_KeysFollowZipf(t *testing.T) {
	var mu sync.Mutex
	keys := map[string]int{}
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		keys[r.URL.Path]++
	}))
	defer server.Close()
	var first, second float64
	for seed := 1; seed <= 15 && second < 500; seed++ {
		send(t, load.Load{Duration: 2 * time.Second, Seed: seed}, strings.TrimPrefix(server.URL, "http://"))
		mu.Lock()
		first, second = float64(keys["/profile/1"]), float64(keys["/profile/2"])
		mu.Unlock()
	}
	if ratio := first / second / math.Pow(2, load.ZipfExponent); second < 150 || ratio < 0.8 || ratio > 1.25 {
		t.Errorf("key 1 came %v times and key 2 %v times, want 2^%v times as often", first, second, load.ZipfExponent)
	}
}

// Of ten uniform keys, the first gets a tenth of the writes. By Zipf's law it would get over a third.
func TestLoad_KeysCanBeUniform(t *testing.T) {
	var first, all atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if all.Add(1); r.URL.Path == "/profile/1" {
			first.Add(1)
		}
	}))
	defer server.Close()
	for seed := 1; seed <= 30 && all.Load() < 1000; seed++ {
		send(t, load.Load{UniformKeys: true, KeyCount: 10, Seed: seed}, strings.TrimPrefix(server.URL, "http://"))
	}
	if share := float64(first.Load()) / float64(all.Load()); all.Load() < 1000 || share < 0.05 || share > 0.15 {
		t.Errorf("key 1 got %d of %d writes, want a tenth of at least 1000", first.Load(), all.Load())
	}
}

func TestLoad_NobodyThere(t *testing.T) {
	tier.Program(t, "wrk")
	address := porttest.Address(t)
	if _, err := complete(load.Load{}).Send(t.Context(), at(address)...); err == nil || !strings.Contains(err.Error(), "wrk on us") {
		t.Errorf("got %v, want an error that names us", err)
	}
}

func TestLoad_CancelEndsIt(t *testing.T) {
	tier.Program(t, "wrk")
	t.Setenv("TMPDIR", t.TempDir())
	address, _ := serve(t, http.StatusOK, "")
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if _, err := complete(load.Load{Duration: time.Minute}).Send(ctx, at(address)...); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want %v", err, context.DeadlineExceeded)
	}
	if left, err := os.ReadDir(os.TempDir()); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}

func TestFlags_RefuseWhatWrkCannotDo(t *testing.T) {
	for flag, value := range map[string]string{"duration": "3500ms", "write": "delete", "batch": "0", "connections": "0"} {
		c := &cli.Command{Writer: io.Discard, ErrWriter: io.Discard, Flags: load.Flags(&cli.DurationFlag{Name: "duration", Validator: load.ValidateDuration})}
		if err := c.Run(t.Context(), []string{"soak", "-" + flag, value}); err == nil || !strings.Contains(err.Error(), flag) {
			t.Errorf("-%s %s: got %v, want an error that names the flag", flag, value, err)
		}
	}
}

// One stall among hundreds of requests is beyond the p99, although wrk adds samples for it. Every tenth request is not.
func TestLoad_QuantilesAreOfRealRequests(t *testing.T) {
	var served atomic.Uint64
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		if n := served.Add(1); n == 5 {
			time.Sleep(500 * time.Millisecond)
		} else if n%10 == 0 {
			time.Sleep(20 * time.Millisecond)
		}
	}))
	defer server.Close()
	r := send(t, load.Load{Duration: 2 * time.Second}, server.Listener.Addr().String())
	t.Logf("p50 %v and p99 %v of %d requests", r.P50, r.P99, r.Requests)
	if r.Requests > 200 && (r.P50 <= 0 || r.P50 >= 20*time.Millisecond || r.P99 < 20*time.Millisecond || r.P99 > 250*time.Millisecond) {
		t.Error("want a p50 below 20 ms, and a p99 a little above")
	}
}
