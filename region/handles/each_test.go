package handles_test

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
)

// wantBatch sends lines such as "put x ada" as a plain batch. It compares each result's status, problem type and
// claimant, followed by * for a replay.
func (s *site) wantBatch(t *testing.T, lines, want string, header ...string) {
	t.Helper()
	var body strings.Builder
	for line := range strings.SplitSeq(lines, ",") {
		words := strings.Fields(line)
		fmt.Fprintf(&body, `{"op":"handle.%s","key":"%s","claimant":"%s"}`+"\n", words[0], words[1], words[2])
	}
	_, response := s.ask(t, "POST /batch", body.String(), header...)
	var results []string
	for line := range strings.Lines(response) {
		var r struct {
			Status         int
			Type, Claimant string
			Replayed       bool
		}
		if err := json.Unmarshal([]byte(line), &r); err != nil {
			t.Fatal(err)
		}
		result := fmt.Sprintln(r.Status, strings.TrimPrefix(r.Type, "/problems/"), r.Claimant, map[bool]string{true: "*"}[r.Replayed])
		results = append(results, strings.Join(strings.Fields(result), " "))
	}
	if got := strings.Join(results, ", "); got != want {
		t.Errorf("%s:\n got %s\nwant %s", lines, got, want)
	}
}

// watchedLink counts the requests from eu to us, and can refuse /claim as an older build does.
type watchedLink struct {
	us, eu   *site
	older    atomic.Bool
	requests atomic.Int64
}

func newWatchedLink(t *testing.T) *watchedLink {
	l := &watchedLink{}
	proxy := &httputil.ReverseProxy{Transport: &http.Transport{DisableKeepAlives: true}, Rewrite: func(r *httputil.ProxyRequest) {
		r.Out.URL.Scheme, r.Out.URL.Host, _ = strings.Cut(l.us.url, "://")
	}}
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if l.requests.Add(1); l.older.Load() && r.URL.Path == "/claim" {
			http.NotFound(w, r)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	l.us, l.eu = twoRegions(t, server.Listener.Addr().String())
	l.eu.MarkApplied(crdt.Vector{{Region: "us", Epoch: 1}: 1000})
	server.Start()
	t.Cleanup(server.Close)
	return l
}

func TestEach_LinesAreSingleRequestsInOrder(t *testing.T) {
	const lines = "put é/1 a+b, put y bob, put e\u0301/1 bob, put é/1 a+b, delete é/1 bob, delete z bob, delete é/1 a+b, put é/1 bob"
	const want = "201 a+b, 201 bob, 409 taken a+b, 200 a+b, 409 taken a+b, 404 absent, 200, 201 bob"
	newWatchedLink(t).us.wantBatch(t, lines, want)
	for _, older := range []bool{false, true} {
		l := newWatchedLink(t)
		l.older.Store(older)
		l.eu.wantBatch(t, lines, want)
		l.us.want(t, 200, `"claimant":"bob"`, "GET /handle/%C3%A9%2F1", "")
	}
}

func TestEach_LinesOfOneOwnerShareARequest(t *testing.T) {
	l := newWatchedLink(t)
	if l.eu.wantBatch(t, "put x ada, put y ada, put z bob", "201 ada, 201 ada, 201 bob"); l.requests.Load() != 1 {
		t.Errorf("the owner got %d requests", l.requests.Load())
	}
}

func TestEach_ARetryIsReplayedAfterTheOwnersUpgrade(t *testing.T) {
	for _, key := range []string{"k", strings.Repeat("k", 256)} {
		l := newWatchedLink(t)
		l.older.Store(true)
		l.eu.wantBatch(t, "put x ada, delete x ada", "201 ada, 200", "Idempotency-Key", key)
		for _, older := range []bool{true, false} {
			l.older.Store(older)
			l.eu.wantBatch(t, "put x ada, delete x ada", "201 ada *, 200 *", "Idempotency-Key", key)
			l.eu.wantBatch(t, "put x bob", "422 idempotency-key-reused", "Idempotency-Key", key)
		}
	}
}

func TestEach_FailuresSayWhetherALineMayBeWritten(t *testing.T) {
	const lines = "put x ada, delete x ada"
	_, eu := twoRegions(t, closed(t))
	eu.wantBatch(t, lines, "503 owner-away, 503 busy")

	hangUp := func(c net.Conn) { _, _ = c.Read(make([]byte, 1)); c.Close() }
	_, eu = twoRegions(t, brokenLink(t, hangUp))
	eu.wantBatch(t, lines, "504 unknown-outcome, 503 busy")

	_, eu = threeRegions(t, closed(t), brokenLink(t, hangUp))
	eu.wantBatch(t, lines, "504 unknown-outcome, 503 busy")

	us, eu := twoRegions(t, "")
	us.SetFaults(fakeregion.Faults{NumRegisteredPeers: 1})
	eu.wantBatch(t, lines, "504 not-acknowledged, 503 busy", "Prefer", "wait=0")
	us.want(t, 200, `"claimant":"ada"`, "GET /handle/x?consistency=eventual", "")
}

// The first chunk has more lines than the owner runs at once, and its peer stores them late. The second chunk is
// forwarded while the response is being sent.
func TestEach_ALongBatchWaitsForASlowOwner(t *testing.T) {
	const names = 3001
	var lines strings.Builder
	for i := range names {
		fmt.Fprintf(&lines, "put n%d ada,", i)
	}
	l := newWatchedLink(t)
	l.us.SetFaults(fakeregion.Faults{NumRegisteredPeers: 1})
	go func() {
		for l.us.NumWaitCalls() == 0 && t.Context().Err() == nil {
			time.Sleep(time.Millisecond)
		}
		time.Sleep(200 * time.Millisecond) // over half of OwnerTimeout
		l.us.SetFaults(fakeregion.Faults{})
	}()
	l.eu.wantBatch(t, lines.String()+"put n0 bob, delete n1 ada", strings.Repeat("201 ada, ", names)+"409 taken ada, 200", "Prefer", "wait=60", "Idempotency-Key", "k")
	if l.requests.Load() != 3 {
		t.Errorf("the owner got %d requests, want 3", l.requests.Load())
	}
}
