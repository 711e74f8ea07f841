//go:build speed

package load_test

import (
	"cmp"
	"database/sql"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// world is a running stack of one build.
type world struct {
	*stack.Stack
	t    *testing.T
	seed int
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func run(t *testing.T, command ...string) {
	t.Helper()
	if out, err := exec.Command(command[0], command[1:]...).CombinedOutput(); err != nil {
		t.Fatalf("%v: %v: %s", command, err, out)
	}
}

// startWorld builds a commit, and starts a world of it that ends with the test.
func startWorld(t *testing.T, commit string, portOffset int, regions ...string) *world {
	tier.Program(t, "wrk")
	root, err := os.MkdirTemp("", "speed")
	check(t, err)
	check(t, os.Chmod(root, 0o755))
	t.Cleanup(func() { _ = os.RemoveAll(root) })
	program := filepath.Join(root, "pangea")
	stacktest.BuildCommit(t, commit, program)
	check(t, os.WriteFile(filepath.Join(root, "topology.yaml"), topology.StarterFile(portOffset, regions...), 0o644))
	t.Cleanup(func() { run(t, program, "--root", root, "clean") })
	run(t, program, "--root", root, "up")
	s, err := stack.Open(root)
	check(t, err)
	w := &world{Stack: s, t: t}
	w.send(load.Load{Connections: 4, RowsPerRequest: 100, Duration: 2 * time.Second})
	run(t, "sync")
	return w
}

// send puts a load of increments and profile writes on all regions. By default it lasts for a second.
func (w *world) send(l load.Load) load.ResponseStats {
	w.seed++
	l.Operation, l.Seed, l.RowsPerRequest, l.Duration = load.Mixed, w.seed, cmp.Or(l.RowsPerRequest, 1), cmp.Or(l.Duration, time.Second)
	stats, err := l.Send(w.t.Context(), w.Topology().Regions...)
	if err != nil || len(stats.Errors) > 0 {
		w.t.Errorf("the load failed: %v, %v", err, stats.Errors)
	}
	time.Sleep(200 * time.Millisecond) // Replication must not run into the next turn.
	return stats
}

func (w *world) writesPerSecond(l load.Load) float64 {
	stats := w.send(l)
	return float64(stats.Writes) / stats.Elapsed.Seconds()
}

// microsPerWrite returns the processor time of all regions and databases for one write.
func (w *world) microsPerWrite(rate float64) float64 {
	var writes uint64
	cpu, err := meter.TotalCPU(w.t.Context(), w.Stack, []string{"region", "postgres"}, func() error {
		writes = w.send(load.Load{Connections: 4, Rate: rate, Duration: 3 * time.Second}).Writes
		return nil
	})
	check(w.t, err)
	return float64(cpu.Microseconds()) / float64(writes)
}

// request sends a request for a profile to the region with the given index, and returns the response's version vector.
func (w *world) request(method string, region int, key string, header http.Header) (vector string, ok bool) {
	r, _ := http.NewRequest(method, "http://"+w.Topology().Regions[region].HTTP+"/profile/"+key, strings.NewReader(map[string]string{"PUT": "1"}[method]))
	r.Header = header
	response, err := http.DefaultClient.Do(r)
	check(w.t, err)
	defer response.Body.Close()
	_, _ = io.Copy(io.Discard, response.Body)
	return response.Header.Get("X-Version-Vector"), response.StatusCode == http.StatusOK
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

// medianMillis repeats do for a second, and returns its median duration.
func medianMillis(do func()) float64 {
	var took []float64
	for end := time.Now().Add(time.Second); time.Now().Before(end); {
		start := time.Now()
		do()
		took = append(took, time.Since(start).Seconds()*1000)
	}
	return median(took)
}

// alternate measures a and b by turns, and logs the medians and the median of each round's ratio.
func alternate[T any](t *testing.T, what string, rounds int, a, b T, measure func(T) float64) {
	var as, bs, ratios []float64
	for round := range rounds {
		if round%2 == 0 {
			as, bs = append(as, measure(a)), append(bs, measure(b))
		} else {
			bs, as = append(bs, measure(b)), append(as, measure(a))
		}
		ratios = append(ratios, as[round]/bs[round])
	}
	t.Logf("%s: %.5g against %.5g, %.2f times (%.2f to %.2f)", what, median(as), median(bs), median(ratios), slices.Min(ratios), slices.Max(ratios))
}

// startPair starts three regions of HEAD, and three of the release or of the commit in PANGEA_BASELINE.
func startPair(t *testing.T, release string) (head, baseline *world) {
	release = cmp.Or(os.Getenv("PANGEA_BASELINE"), release)
	t.Log("HEAD against", release)
	return startWorld(t, "HEAD", 2000, "us", "eu", "ap"), startWorld(t, release, 4500, "us", "eu", "ap")
}

func TestSpeed_Throughput(t *testing.T) {
	head, baseline := startPair(t, "210faf3")
	for _, l := range []load.Load{{Connections: 1}, {Connections: 4}, {Connections: 16}, {Connections: 64}, {Connections: 4, RowsPerRequest: 100}} {
		what := fmt.Sprintf("writes/s of %d clients per region, %d in a request", l.Connections, cmp.Or(l.RowsPerRequest, 1))
		t.Run(fmt.Sprintf("clients=%d,rows=%d", l.Connections, cmp.Or(l.RowsPerRequest, 1)), func(t *testing.T) {
			alternate(t, what, 21, head, baseline, func(w *world) float64 { return w.writesPerSecond(l) })
		})
	}
}

func TestSpeed_ProcessorTimeAndLag(t *testing.T) {
	head, baseline := startPair(t, "528b526a")
	for _, rate := range []float64{50, 500} {
		alternate(t, fmt.Sprintf("µs per write at %v writes/s", rate), 3, head, baseline, func(w *world) float64 { return w.microsPerWrite(rate) })
	}
	lag := func(what string, replicate func(w *world, key string) bool) {
		alternate(t, "ms beside 1,500 writes/s, until "+what, 5, head, baseline, func(w *world) float64 {
			var background sync.WaitGroup
			defer background.Wait()
			background.Go(func() { w.send(load.Load{Connections: 8, Rate: 1500}) })
			return medianMillis(func() {
				if !replicate(w, fmt.Sprint("probe", rand.Int())) {
					t.Error("a probe failed:", what)
				}
			})
		})
	}
	lag("a poll in eu sees a write in us", func(w *world, key string) (seen bool) {
		_, written := w.request("PUT", 0, key, nil)
		for ; written && !seen; time.Sleep(time.Millisecond) {
			_, seen = w.request("GET", 1, key, nil)
		}
		return seen
	})
	lag("a write with X-Ack: peer returns", func(w *world, key string) bool {
		_, ok := w.request("PUT", 0, key, http.Header{"X-Ack": {"peer"}})
		return ok
	})
	lag("a read in eu with the write's vector returns", func(w *world, key string) bool {
		vector, _ := w.request("PUT", 0, key, nil)
		_, ok := w.request("GET", 1, key, http.Header{"X-Min-Version-Vector": {vector}})
		return ok
	})
}

func TestSpeed_OneRegion(t *testing.T) {
	w := startWorld(t, "HEAD", 2000, "us")
	db, err := w.OpenDatabase("us")
	check(t, err)
	defer db.Close()
	_, err = db.Exec("create table plain (key text primary key, value text)")
	check(t, err)
	upsert, err := db.Prepare("insert into plain values ($1, '1') on conflict (key) do update set value = excluded.value")
	check(t, err)
	alternate(t, "p50 of one client in ms, against an upsert", 5, true, false, func(throughRegion bool) float64 {
		if throughRegion {
			return w.send(load.Load{Connections: 1}).P50.Seconds() * 1000
		}
		return medianMillis(func() {
			_, err := upsert.Exec(fmt.Sprint(rand.IntN(10_000)))
			check(t, err)
		})
	})

	control := startWorld(t, "HEAD", 4500, "us")
	snapshot, err := db.BeginTx(t.Context(), &sql.TxOptions{Isolation: sql.LevelRepeatableRead})
	check(t, err)
	defer func() { check(t, snapshot.Commit()) }()
	_, err = snapshot.Exec("set local idle_in_transaction_session_timeout = 0; select count(*) from profile")
	check(t, err)
	w.send(load.Load{Connections: 4, Duration: 2 * time.Minute})
	alternate(t, "writes/s of 4 clients after two minutes beside a snapshot, against none", 5, w, control, func(w *world) float64 {
		return w.writesPerSecond(load.Load{Connections: 4})
	})
}
