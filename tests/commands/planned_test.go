package commands_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

func TestPlanned_DrainAndRestartLoseNoUpdate(t *testing.T) {
	t.Parallel()
	m := startMaintenance(t, "us", "eu")
	m.whileDrained(func() {})

	resume := m.blockMerges("eu")
	m.awaitUpdatesBy("us")
	before := m.refused.Load()
	m.terminate("us")
	m.until(func() bool { return m.refused.Load() > before || !m.stack.Alive("region-us") })
	if !m.stack.Alive("region-us") {
		t.Error("us has exited, although eu lacks its last writes")
	}
	resume()
	m.startAfterExit("us")
	m.check()

	// Without clients, only the drain itself notices that eu lags.
	m.until(func() bool { return !m.routerHoldsDown("eu") }) // The drain would otherwise wait for the router first.
	resume = m.blockMerges("eu")
	m.increment(0, false)
	progress, out := io.Pipe()
	go func() { _ = out.CloseWithError(run(t.Context(), out, m.root, "drain", "us")) }()
	first, _ := bufio.NewReader(progress).ReadString('\n')
	if !strings.Contains(first, "eu has yet to apply") {
		t.Errorf("the drain does not wait for eu: %s", first)
	}
	resume()
	_, err := io.ReadAll(progress)
	m.must(err)
}

// maintenance is a world of real processes, in which 16 clients of the router of us increment profiles with If-Match.
// The clients send no version vector.
type maintenance struct {
	t            *testing.T
	root, router string
	stack        *stack.Stack
	client       *http.Client
	stopClients  func()
	refused      atomic.Int64 // the number of updates that got 503

	mu                    sync.Mutex
	acknowledged, unknown [4]int         // the number of updates of each profile, by their outcome
	servedBy              map[string]int // the number of updates that each region has acknowledged
}

func startMaintenance(t *testing.T, regions ...string) *maintenance {
	m := &maintenance{t: t, root: stacktest.RootDirWithPrograms(t, regions...), servedBy: map[string]int{}}
	m.stack = startWorldIn(t, io.Discard, m.root)
	us, _ := m.stack.Topology().Region("us")
	m.router, m.client = "http://"+us.Router, &http.Client{Timeout: time.Minute, Transport: &http.Transport{MaxIdleConnsPerHost: 16}}
	t.Cleanup(m.client.CloseIdleConnections)
	var clients sync.WaitGroup
	var stopped atomic.Bool
	for i := range 16 {
		clients.Go(func() {
			for !stopped.Load() && poll.Sleep(t.Context(), 5*time.Millisecond) {
				m.increment(i%len(m.acknowledged), i >= 12)
			}
		})
	}
	m.stopClients = func() { stopped.Store(true); clients.Wait() }
	t.Cleanup(m.stopClients)
	m.awaitUpdatesBy("us")
	return m
}

// read returns the value and the entity tag of a profile. The tag is empty if the read has failed.
func (m *maintenance) read(key int) (value int, tag string) {
	resp, body, err := request.Request{Method: "GET", Path: fmt.Sprint("/profile/", key)}.Send(m.t.Context(), m.client, m.router)
	var record struct{ Value int }
	if err != nil || resp.StatusCode != 200 || json.Unmarshal(body, &record) != nil {
		return 0, ""
	}
	return record.Value, strings.Trim(resp.Header.Get("ETag"), `"`)
}

// increment tries one conditional update, and counts its outcome.
func (m *maintenance) increment(key int, inBatch bool) {
	value, tag := m.read(key)
	write := request.Request{Method: "PUT", Path: fmt.Sprint("/profile/", key), Body: fmt.Append(nil, value+1), IfMatchETag: tag}
	if tag == "" {
		write.IfNoneMatch = "*"
	} else if inBatch {
		write = request.Request{Method: "POST", Path: "/batch?atomic=true", Body: fmt.Appendf(nil, `{"op":"profile.put","key":"%d","value":%d,"if_match":%q}`, key, value+1, tag)}
	}
	resp, body, err := write.Send(m.t.Context(), m.client, m.router)
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case err != nil || resp.StatusCode == 504:
		m.unknown[key]++
	case resp.StatusCode == 200:
		m.acknowledged[key]++
		m.servedBy[resp.Header.Get("X-Served-By")]++
	case resp.StatusCode == 503:
		m.refused.Add(1)
	case resp.StatusCode != 412:
		m.t.Errorf("an update got %s", body)
	}
}

func (m *maintenance) must(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

func (m *maintenance) until(done func() bool) {
	m.t.Helper()
	ctx, cancel := context.WithTimeout(m.t.Context(), 2*time.Minute)
	defer cancel()
	m.must(poll.Until(ctx, 10*time.Millisecond, func() (bool, error) { return done(), nil }))
}

// awaitUpdatesBy waits until the named regions have together acknowledged 20 more updates.
func (m *maintenance) awaitUpdatesBy(names ...string) {
	m.t.Helper()
	count := func() (n int) {
		m.mu.Lock()
		defer m.mu.Unlock()
		for _, name := range names {
			n += m.servedBy[name]
		}
		return n
	}
	before := count()
	m.until(func() bool { return count() >= before+20 })
}

// whileDrained drains us, calls work, and brings the clients back.
func (m *maintenance) whileDrained(work func()) {
	m.must(run(m.t.Context(), io.Discard, m.root, "drain", "us"))
	m.awaitUpdatesBy(m.stack.Topology().Peers("us")...)
	work()
	m.must(run(m.t.Context(), io.Discard, m.root, "drain", "-undo", "us"))
	m.awaitUpdatesBy("us")
}

// blockMerges keeps a region from writing profiles until resume is called.
func (m *maintenance) blockMerges(name string) (resume func()) {
	db, err := m.stack.OpenDatabase(name)
	m.must(err)
	m.t.Cleanup(func() { _ = db.Close() })
	tx, err := db.BeginTx(m.t.Context(), nil)
	m.must(err)
	_, err = tx.Exec("lock table profile in share mode")
	m.must(err)
	return func() { m.must(tx.Rollback()) }
}

// routerHoldsDown reports whether the router avoids a region because that lagged during an earlier move.
func (m *maintenance) routerHoldsDown(name string) bool {
	type region struct {
		Region string
		Held   bool
	}
	var status struct{ Regions []region }
	m.must(request.GetJSON(m.t.Context(), m.client, m.router, "/router/status", &status))
	return slices.Contains(status.Regions, region{Region: name, Held: true})
}

func (m *maintenance) terminate(name string) {
	pids, err := m.stack.Pids()
	if err != nil || pids["region-"+name] <= 0 {
		m.t.Fatalf("%s has no process: %v", name, err)
	}
	m.must(syscall.Kill(pids["region-"+name], syscall.SIGTERM))
}

// startAfterExit starts a region once it has exited, and others have served the clients.
func (m *maintenance) startAfterExit(name string) {
	m.until(func() bool { return !m.stack.Alive("region-" + name) })
	m.awaitUpdatesBy(m.stack.Topology().Peers(name)...)
	m.must(m.stack.Start(m.t.Context(), "region-"+name))
}

// check stops the clients once they are back in us, and compares each profile with the number of its updates.
func (m *maintenance) check() {
	m.awaitUpdatesBy("us")
	m.stopClients()
	m.must(run(m.t.Context(), io.Discard, m.root, "verify"))
	for key, want := range m.acknowledged {
		if got, _ := m.read(key); got < want || got > want+m.unknown[key] {
			m.t.Errorf("profile %d is %d after %d acknowledged updates, and %d of unknown outcome", key, got, want, m.unknown[key])
		}
	}
	m.t.Logf("acknowledged updates by region: %v; of unknown outcome by profile: %v", m.servedBy, m.unknown)
}
