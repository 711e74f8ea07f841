//go:build expiry

package expiry

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

func TestMain(m *testing.M) {
	code := m.Run()
	stacktest.RemovePrograms()
	os.Exit(code)
}

// world is a running stack of us, eu and ap. Its context ends at Ctrl-C, after which the test removes it.
type world struct {
	*stack.Stack
	t      *testing.T
	ctx    context.Context
	root   string
	client *http.Client
}

func start(t *testing.T) *world {
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	t.Cleanup(stop)
	w := &world{t: t, ctx: ctx, root: stacktest.RootDirWithPrograms(t, "us", "eu", "ap")}
	w.client = &http.Client{Timeout: time.Minute, Transport: &http.Transport{MaxIdleConnsPerHost: 500}}
	stacktest.EditTopology(t, w.root, func(top *topology.Topology) {
		top.RTT = map[string]time.Duration{"us-eu": 80 * time.Millisecond, "us-ap": 120 * time.Millisecond, "eu-ap": 150 * time.Millisecond}
	})
	var err error
	if w.Stack, err = stack.Open(w.root); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := w.Clean(context.Background(), func(string, string) {}); err != nil {
			t.Error(err)
		}
	})
	if _, err = w.Up(ctx, func(string, string) {}); err != nil {
		t.Fatal(err)
	}
	return w
}

// post returns the body of a successful response of the nth region.
func (w *world) post(n int, path, body string, expires time.Time) (string, error) {
	regions := w.Topology().Regions
	req, err := http.NewRequestWithContext(w.ctx, "POST", "http://"+regions[n%len(regions)].HTTP+path, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	if !expires.IsZero() {
		req.Header.Set("X-Expires", expires.Format(time.RFC3339Nano))
	}
	resp, err := w.client.Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if resp.StatusCode != http.StatusOK || strings.Contains(string(text), "/problems/") {
		err = fmt.Errorf("POST %s: %d %.300s", path, resp.StatusCode, text)
	}
	return string(text), err
}

// count returns the highest number that a query yields in any region.
func (w *world) count(query string) (most int) {
	for _, name := range w.Topology().RegionNames() {
		psql := exec.CommandContext(w.ctx, filepath.Join(w.root, ".pangea", "bin", "pangea"), "psql", name, "-Atc", query)
		psql.Dir = w.root
		out, err := psql.CombinedOutput()
		n, bad := strconv.Atoi(strings.TrimSpace(string(out)))
		if err != nil || bad != nil {
			w.t.Fatalf("%s in %s: %v: %s", query, name, err, out)
		}
		most = max(most, n)
	}
	return most
}

// load calls send at a fixed rate, however long the calls take, until the function that it returns is called. due is when a call
// should have begun.
func (w *world) load(perSecond int, send func(n int, due time.Time)) (stop func()) {
	ctx, cancel := context.WithCancel(w.ctx)
	var calls sync.WaitGroup
	calls.Go(func() {
		begun := time.Now()
		for n := 0; ctx.Err() == nil; n++ {
			due := begun.Add(time.Duration(n) * time.Second / time.Duration(perSecond))
			time.Sleep(time.Until(due))
			calls.Go(func() { send(n, due) })
		}
	})
	stop = func() { cancel(); calls.Wait() }
	w.t.Cleanup(stop)
	return stop
}

// pass lets the load run for a time.
func (w *world) pass(d time.Duration) {
	select {
	case <-w.ctx.Done():
		w.t.Fatal("interrupted")
	case <-time.After(d):
	}
}
