package router

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// idle is how many connections to a region are kept for later.
func (s *stage) idle(region string) int {
	for _, r := range s.router.table.regions {
		if r.name == region {
			r.upstream.mu.Lock()
			defer r.upstream.mu.Unlock()
			return len(r.upstream.idle)
		}
	}
	return -1
}

// gather leaves n idle connections to us, by as many requests at once.
func (s *stage) gather(n int) {
	s.t.Helper()
	var all, clients sync.WaitGroup
	all.Add(n)
	s.region["us"].set(func(a *actor) {
		a.handler = func(w http.ResponseWriter, _ *http.Request) {
			all.Done()
			all.Wait()
			w.Header().Set("X-Served-By", "us")
		}
	})
	for range n {
		clients.Go(func() { s.do("GET", "/counter/a", "") })
	}
	clients.Wait()
	s.region["us"].set(func(a *actor) {
		a.handler = func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("X-Served-By", "us") }
	})
	if got := s.idle("us"); got != n {
		s.t.Fatalf("%d idle connections after %d requests at once", got, n)
	}
}

// All clients connect at once when a router starts. It is late then itself, and takes no region for dead.
func TestUpstream_AllClientsAtOnce(t *testing.T) {
	s := newStage(t, func(c *Config) { c.CheckInterval, c.CheckTimeoutMargin = 20*time.Millisecond, 100*time.Millisecond })
	const clients = 1000
	replies := make(chan reply, clients)
	for range clients {
		go func() { replies <- s.do("POST", "/counter/a/incr", "{}") }()
	}
	for range clients {
		if got := <-replies; got.status != 200 {
			t.Fatalf("got %+v", got)
		}
	}
	if n := testutil.ToFloat64(s.router.metrics.reroutesByReason[rerouteFailover]); n > 0 {
		t.Errorf("the clients moved %v times", n)
	}
}

func TestUpstream_WriteNeverMeetsAConnectionThatHasEnded(t *testing.T) {
	s := newStage(t, func(c *Config) { c.CheckInterval = time.Hour })
	s.gather(8)
	s.region["us"].server.CloseClientConnections() // it is still there
	for range 8 {
		s.servedBy(s.do("POST", "/counter/a/incr", "{}"), "us")
	}
	s.gather(8)
	s.region["us"].server.Close()
	for range 8 {
		s.servedBy(s.do("POST", "/counter/a/incr", "{}"), "eu")
	}
}

func TestUpstream_OneConnectionCarriesEveryKindOfResponse(t *testing.T) {
	s := newStage(t, func(c *Config) { c.CheckInterval = time.Hour })
	large := strings.Repeat("line\n", 100_000)
	lengthy := func(text string) http.HandlerFunc { // a HEAD without a length ends the connection: regions report it
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", fmt.Sprint(len(text)))
			fmt.Fprint(w, text)
		}
	}
	replies := map[string]http.HandlerFunc{
		"empty":    lengthy(""),
		"fixed":    func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "text") },
		"none":     func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) },
		"as known": func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNotModified) },
		"large":    lengthy(large),
		"chunks": func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprint(w, "te")
			_ = http.NewResponseController(w).Flush()
			fmt.Fprint(w, "xt")
		},
		"announced": func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusContinue)
			w.WriteHeader(http.StatusEarlyHints)
			fmt.Fprint(w, "text")
		},
	}
	want := map[string]reply{
		"empty": {status: 200}, "fixed": {status: 200, body: "text"}, "none": {status: 204}, "as known": {status: 304},
		"large": {status: 200, body: large}, "chunks": {status: 200, body: "text"}, "announced": {status: 200, body: "text"},
	}
	used := sync.Map{}
	for kind, reply := range replies {
		s.region["us"].set(func(a *actor) {
			a.handler = func(w http.ResponseWriter, r *http.Request) {
				used.Store(r.RemoteAddr, true)
				reply(w, r)
			}
		})
		for _, method := range []string{"GET", "HEAD", "POST", "DELETE"} {
			if method == "HEAD" && kind == "chunks" {
				continue // has no length here
			}
			want := want[kind]
			if method == "HEAD" {
				want.body = ""
			}
			got := s.do(method, "/counter/a", "{}")
			if got.err != nil || got.status != want.status || got.body != want.body {
				t.Errorf("%s %s: %d with %d bytes (%v), want %d with %d", method, kind,
					got.status, len(got.body), got.err, want.status, len(want.body))
			}
			s.until(method+" "+kind+": the connection is idle", func() bool { return s.idle("us") == 1 })
		}
	}
	connections := 0
	used.Range(func(any, any) bool { connections++; return true })
	if connections != 1 {
		t.Errorf("%d connections for one request after the other", connections)
	}
}

func TestUpstream_KeepsOnlyCleanConnections(t *testing.T) {
	s := newStage(t, func(c *Config) { c.CheckInterval = time.Hour })
	for name, reply := range map[string]string{
		"closing":      "HTTP/1.1 200 OK\r\nX-Served-By: us\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok",
		"old":          "HTTP/1.0 200 OK\r\nX-Served-By: us\r\nContent-Length: 2\r\n\r\nok",
		"endless":      "HTTP/1.1 200 OK\r\nX-Served-By: us\r\n\r\nok",
		"bytes beyond": "HTTP/1.1 200 OK\r\nX-Served-By: us\r\nContent-Length: 2\r\n\r\nokHTTP/1.1 500 No\r\n\r\n",
	} {
		conn := s.sends("us", reply)
		go func() { (<-conn).Close() }()
		if got := s.do("POST", "/counter/a/incr", ""); got.status != 200 || got.body != "ok" {
			t.Errorf("%s: %+v", name, got)
		}
		if n := s.idle("us"); n != 0 {
			t.Errorf("%s: %d connections are kept", name, n)
		}
	}
}

// A region may say good-bye to a connection before it closes it.
func TestUpstream_WriteNeverMeetsBytesNobodyAskedFor(t *testing.T) {
	s := newStage(t, func(c *Config) { c.CheckInterval = time.Hour })
	conn := s.sends("us", "HTTP/1.1 200 OK\r\nX-Served-By: us\r\nContent-Length: 2\r\n\r\nok")
	s.servedBy(s.do("POST", "/counter/a/incr", ""), "us")
	if n := s.idle("us"); n != 1 {
		t.Fatalf("%d idle connections", n)
	}
	_, _ = io.WriteString(<-conn, "HTTP/1.1 408 Request Timeout\r\nContent-Length: 0\r\n\r\n")
	s.servedBy(s.do("POST", "/counter/a/incr", ""), "us")
	(<-conn).Close()
}

// sends makes a region respond with these bytes. It leaves the connection open.
func (s *stage) sends(region, reply string) <-chan net.Conn {
	conns := make(chan net.Conn, 2)
	s.region[region].set(func(a *actor) {
		a.handler = func(w http.ResponseWriter, _ *http.Request) {
			if conn, _, err := http.NewResponseController(w).Hijack(); err == nil {
				_, _ = io.WriteString(conn, reply)
				conns <- conn
			}
		}
	})
	return conns
}

func TestUpstream_ResponseCountsThoughTheBodyWasNotRead(t *testing.T) {
	u := newUpstream(refusing(t), time.Second)
	defer u.closeIdle(0)
	head := "POST /batch HTTP/1.1\r\nHost: h\r\nContent-Length: 67108864\r\n\r\n"
	c, err := u.sendRequest(append([]byte(head), make([]byte, 64<<20)...), time.Now().Add(time.Minute), false, nil)
	if err != nil {
		t.Fatal(err)
	}
	var resp fasthttp.Response
	err = c.receive(&resp)
	if err != nil || resp.StatusCode() != 503 || !resp.ConnectionClose() {
		t.Errorf("got %v (%v), want the region's 503 and no reuse", &resp, err)
	}
	u.releaseConn(c, false)
}

// refusing is a region that responds to the headers with 503, and hangs up.
func refusing(t *testing.T) (addr string) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ln.Close() })
	go func() {
		conn, err := ln.Accept()
		if err != nil {
			return
		}
		defer conn.Close()
		_, _ = conn.Read(make([]byte, 1024))
		_, _ = io.WriteString(conn, "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n")
	}()
	return ln.Addr().String()
}

// The client hangs up, and the region responds after that: the write counts as abandoned by its client.
func TestUpstream_OutlivesTheClient(t *testing.T) {
	s := newStage(t, func(c *Config) { c.CheckInterval = time.Hour })
	arrived, left := make(chan struct{}), make(chan struct{})
	s.region["us"].set(func(a *actor) {
		a.handler = func(http.ResponseWriter, *http.Request) {
			close(arrived)
			<-left
		}
	})
	conn := s.connect()
	if _, err := io.WriteString(conn, "POST /counter/a/incr HTTP/1.1\r\nHost: h\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	<-arrived
	conn.Close()
	time.Sleep(disconnectCheckThreshold)
	close(left)
	gone := s.router.metrics.requests[0][0]
	s.until("it is counted", func() bool { return testutil.ToFloat64(gone) == 1 })
	if n := s.idle("us"); n != 1 {
		t.Errorf("%d connections are kept, want the one that responded", n)
	}
}

func TestUpstream_Bounds(t *testing.T) {
	s := newStage(t, func(c *Config) { c.CheckInterval = time.Hour })
	u := newUpstream(s.region["us"].server.Listener.Addr().String(), time.Second)
	u.requestSlots = make(chan struct{}, 1)
	ask := func(limit time.Duration) (*conn, error) {
		c, err := u.sendRequest([]byte("GET / HTTP/1.1\r\nHost: h\r\n\r\n"), time.Now().Add(limit), false, nil)
		if err == nil {
			err = c.receive(&fasthttp.Response{})
		}
		return c, err
	}
	c, err := ask(time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := ask(10 * time.Millisecond); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("a connection beyond the bound: %v", err)
	}
	u.releaseConn(c, true)
	u.closeIdle(time.Hour)
	again, err := ask(time.Minute)
	if err != nil || again != c {
		t.Fatalf("got %v (%v), want the idle connection", again, err)
	}
	u.releaseConn(again, true)
	u.closeIdle(0)
	if again, err = ask(time.Minute); err != nil || again == c {
		t.Fatalf("got %v (%v), want a new connection", again, err)
	}
	u.releaseConn(again, false)
}

// A region gets only so many bytes at once. A request beyond them goes to the next region, or is refused; a tiny one is not kept waiting.
func TestUpstream_ShedsBytes(t *testing.T) {
	tier.Full(t)
	s := newStage(t, func(c *Config) { c.CheckInterval = time.Hour })
	for _, r := range s.router.table.regions {
		if err := r.upstream.bytesInFlight.Acquire(t.Context(), maxInFlightBytes-2*httpserver.MaxUnbudgetedBodyBytes); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct{ size, status int }{{2 * httpserver.MaxUnbudgetedBodyBytes, 200}, {2 * httpserver.MaxUnbudgetedBodyBytes, 200}, {3 * httpserver.MaxUnbudgetedBodyBytes, 503}} {
		var req fasthttp.RequestCtx
		req.Request.Header.SetMethod("PUT")
		req.Request.SetRequestURI("/profile/a")
		req.Request.SetBodyStream(bytes.NewReader(make([]byte, c.size)), c.size)
		s.router.Handle(&req)
		if got := &req.Response; got.StatusCode() != c.status || c.status == 503 && parseProblem(got.Body()).Name() != "busy" {
			t.Errorf("a body of %d bytes gets %s", c.size, got)
		}
	}
}

func TestUpstream_PausesAfterAHandshake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for took, pause := range map[time.Duration]time.Duration{time.Millisecond: 4 * time.Millisecond, time.Second: maxHandshakeCooldown} {
			u := newUpstream("127.0.0.1:1", time.Minute)
			u.useTLS(func(context.Context, string, string) (net.Conn, error) {
				time.Sleep(took)
				return nil, io.EOF
			}, 0)
			_, _ = u.acquireConn(within(time.Minute))
			for _, step := range []struct {
				after time.Duration
				taken int
			}{{pause - 1, 1}, {1, 0}} {
				synctest.Sleep(step.after)
				if len(u.dialSlots) != step.taken {
					t.Errorf("after a handshake of %v: %d places are taken, want %d", took, len(u.dialSlots), step.taken)
				}
			}
		}
	})
}

// While as many connections are being opened as may be, a request takes one that another has finished with.
func TestUpstream_WaitsForAConnectionInsteadOfAHandshake(t *testing.T) {
	s := newStage(t, func(c *Config) { c.CheckInterval = time.Hour })
	u := newUpstream(s.region["us"].server.Listener.Addr().String(), time.Minute)
	u.useTLS(u.dial, 0)
	first, err := u.acquireConn(within(time.Minute))
	if err != nil {
		t.Fatal(err)
	}
	for range cap(u.dialSlots) {
		u.dialSlots <- struct{}{}
	}
	if _, err := u.acquireConn(within(10 * time.Millisecond)); !errors.Is(err, errOverloaded) {
		t.Errorf("a handshake beyond the bound: %v", err)
	}
	time.AfterFunc(20*time.Millisecond, func() { u.endRoundTrip(first, true) })
	if c, err := u.acquireConn(within(time.Minute)); c != first {
		t.Errorf("got %v (%v), want the connection that became idle", c, err)
	}
	u.endRoundTrip(first, false)
}

func within(d time.Duration) roundTrip {
	return roundTrip{sendBy: time.Now().Add(d), deadline: time.Now().Add(d)}
}
