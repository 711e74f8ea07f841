//go:build indexes

package node_test

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/goccy/go-yaml"
	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// regionProcess is the only region of a world. It runs as a process, so that it can be killed and shares no heap with
// its clients.
type regionProcess struct {
	*regiontest.World
	program, dir, url string
	cmd               *exec.Cmd
	client            *http.Client
}

func newRegionProcess(t *testing.T, program string, indexes ...string) *regionProcess {
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}, ManualStart: true})
	p := &regionProcess{
		World: w, program: program, dir: t.TempDir(), url: w.URL("us", ""),
		client: &http.Client{Timeout: time.Minute, Transport: &http.Transport{MaxIdleConnsPerHost: 1000}},
	}
	p.writeTopology(t, indexes)
	t.Cleanup(p.kill)
	p.start(t)
	waitIndexes(t, w, "us", len(indexes))
	return p
}

func (p *regionProcess) writeTopology(t *testing.T, indexes []string) {
	text, err := yaml.Marshal(withIndexes(t, p.Topology, indexes...))
	noError(t, err)
	noError(t, os.WriteFile(filepath.Join(p.dir, "topology.yaml"), text, 0o600))
}

func (p *regionProcess) reload(t *testing.T, indexes ...string) {
	p.writeTopology(t, indexes)
	noError(t, p.cmd.Process.Signal(syscall.SIGHUP))
}

func (p *regionProcess) start(t *testing.T) {
	cmd := exec.Command(p.program, "-topology", filepath.Join(p.dir, "topology.yaml"), "-region", "us", "-postgres", p.DSN("us"), "-data", p.dir, "-log-level", "error")
	cmd.Stderr = os.Stderr
	noError(t, cmd.Start())
	p.cmd = cmd
	p.WaitReady(t, "us")
}

func (p *regionProcess) kill() {
	if p.cmd != nil {
		_, _ = p.cmd.Process.Kill(), p.cmd.Wait()
	}
	p.client.CloseIdleConnections()
}

// send returns the body of the response, or an error unless its status is 200.
func (p *regionProcess) send(method, path, body string) (string, error) {
	request, err := http.NewRequest(method, p.url+path, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	response, err := p.client.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s %s: %d %s", method, path, response.StatusCode, text)
	}
	return string(text), err
}

// load writes n lines in concurrent batches.
func (p *regionProcess) load(t *testing.T, n int, line func(i int) string) {
	const batchSize = 1000
	var batches errgroup.Group
	batches.SetLimit(4)
	for first := 0; first < n; first += batchSize {
		batches.Go(func() error {
			lines := make([]string, min(batchSize, n-first))
			for i := range lines {
				lines[i] = line(first + i)
			}
			body, err := p.send("POST", "/batch", strings.Join(lines, "\n"))
			if err == nil && strings.Count(body, `"status":200`) != len(lines) {
				err = fmt.Errorf("a batch has failed lines: %.500s", body)
			}
			return err
		})
	}
	noError(t, batches.Wait())
}

// settle does the maintenance that would otherwise follow a load at some time during the measurements.
func (p *regionProcess) settle(t *testing.T) {
	p.Exec(t, "us", p.DatabaseName("us"), "vacuum analyze")
	p.Exec(t, "us", p.DatabaseName("us"), "checkpoint")
}

// latencies collects the results of requests.
type latencies struct {
	mu       sync.Mutex
	took     []time.Duration
	failures []error
}

func (l *latencies) add(since time.Time, err error) {
	took := time.Since(since)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.took = append(l.took, took); err != nil {
		l.failures = append(l.failures, err)
	}
}

// millis returns a percentile in milliseconds.
func (l *latencies) millis(percentile int) float64 {
	slices.Sort(l.took)
	return l.took[(len(l.took)-1)*percentile/100].Seconds() * 1000
}

// report logs the latencies, and fails the test if any request has failed.
func (l *latencies) report(t *testing.T, what string) {
	t.Helper()
	t.Logf("%s: p50 %.2f ms, p99 %.2f ms, max %.0f ms, %d requests", what, l.millis(50), l.millis(99), l.millis(100), len(l.took))
	if len(l.failures) > 0 {
		t.Errorf("%d requests failed, the first with: %v", len(l.failures), l.failures[0])
	}
}

// openLoop starts 1,000 requests per second while during runs. A latency counts from the time at which the request was due.
func (l *latencies) openLoop(request func() error, during func()) {
	var running sync.WaitGroup
	var stop atomic.Bool
	defer running.Wait()
	defer stop.Store(true)
	running.Go(func() {
		for due := time.Now(); !stop.Load(); due = due.Add(time.Millisecond) {
			time.Sleep(time.Until(due))
			running.Go(func() { l.add(due, request()) })
		}
	})
	during()
}

// closedLoop has each client send one request after another.
func (l *latencies) closedLoop(clients int, d time.Duration, request func() error) {
	var running sync.WaitGroup
	end := time.Now().Add(d)
	for range clients {
		running.Go(func() {
			for start := time.Now(); start.Before(end); start = time.Now() {
				l.add(start, request())
			}
		})
	}
	running.Wait()
}
