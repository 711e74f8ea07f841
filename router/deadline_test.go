package router

import (
	"context"
	"errors"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/request"
)

// The next region may be as busy, and the client would get 504 in place of the refusal.
func TestProxy_AWriteThatIsRefusedLateIsNotRepeated(t *testing.T) {
	t.Parallel()
	s := newStage(t, func(c *Config) { c.Timeout = 3 * time.Second })
	s.region["us"].set(func(a *actor) {
		a.handler = func(w http.ResponseWriter, _ *http.Request) {
			time.Sleep(1100 * time.Millisecond)
			sendProblem(w, 503, "unavailable", "Too many writes are waiting.")
		}
	})
	resp, _, err := request.Request{Method: "POST", Path: "/counter/a/incr"}.Send(t.Context(), request.NewClientWithoutProxy(), s.url)
	if err != nil || resp.StatusCode != 503 || s.region["eu"].served.Load() > 0 {
		t.Errorf("got %v, %v", resp, err)
	}
}

func TestProxy_AWriteThatHasWaitedLongIsNotRepeated(t *testing.T) {
	t.Parallel()
	s := newStage(t, func(c *Config) { c.Timeout = 2 * queueTimeout })
	slots := s.router.table.regions[0].upstream.requestSlots
	for range cap(slots) {
		slots <- struct{}{}
	}
	s.problem(s.do("POST", "/counter/a/incr", ""), 503, "busy")
	s.asked(0, 0, 0)
}

// Both waits are short enough by themselves, but together they leave too little time for a busy region.
func TestProxy_ARetryThatWaitsTooLongForAConnectionIsNotSent(t *testing.T) {
	t.Parallel()
	const timeout = 12 * time.Second
	s := newStage(t, func(c *Config) { c.Timeout, c.CheckInterval = timeout, time.Hour })
	s.region["us"].set(func(a *actor) {
		a.handler = func(w http.ResponseWriter, _ *http.Request) {
			time.Sleep(timeout / 8)
			sendProblem(w, 503, "unavailable", "Too many writes are waiting.")
		}
	})
	s.delayDials(1, timeout/4)
	s.problem(s.do("POST", "/counter/a/incr", ""), 503, "unavailable")
	s.asked(1, 0, 0)
	if testutil.ToFloat64(s.router.metrics.retries[outcomeUnavailable]) != 1 {
		t.Error("the write was refused before its retry began")
	}
}

// A request can be late although a connection is idle, if it has waited for a processor.
func TestUpstream_ALateRequestIsNotSentOnAnIdleConnection(t *testing.T) {
	s := newStage(t, func(c *Config) { c.CheckInterval = time.Hour })
	s.gather(1)
	u := s.router.table.regions[0].upstream
	u.idle[0].formatVersion = format.Newest
	_, err := u.sendRequest([]byte("GET /counter/a HTTP/1.1\r\nHost: us\r\n\r\n"), time.Now().Add(time.Minute), false, &proxyRequest{sendBy: time.Now()})
	if !errors.Is(err, errOverloaded) || outcomeOfError(err) != outcomeNotSent || s.idle("us") != 1 {
		t.Errorf("got %v and %d idle connections", err, s.idle("us"))
	}
}

// delayDials makes each new connection to the region with the given index take longer.
func (s *stage) delayDials(index int, delay time.Duration) {
	u := s.router.table.regions[index].upstream
	dial := u.dial
	u.dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		time.Sleep(delay)
		return dial(ctx, network, address)
	}
}

// An overloaded router reaches a connection after its deadline, although the region has responded in time.
func TestUpstream_ReadsAResponseThatHasArrivedAfterTheDeadline(t *testing.T) {
	s := newStage(t, func(c *Config) { c.CheckInterval = time.Hour })
	u := newUpstream(s.region["us"].server.Listener.Addr().String(), time.Minute)
	for range 2 { // The second request uses the same connection.
		c, err := u.sendRequest([]byte("GET /counter/a HTTP/1.1\r\nHost: us\r\n\r\n"), time.Now().Add(time.Minute), false, nil)
		if err != nil {
			t.Fatal(err)
		}
		_ = c.SetDeadline(time.Now().Add(-time.Second))
		var resp fasthttp.Response
		if err := c.receive(&resp); err != nil || resp.StatusCode() != http.StatusOK {
			t.Fatalf("got status %d and %v", resp.StatusCode(), err)
		}
		u.releaseConn(c, true)
	}
	u.closeIdle(0)
}

// A request that is sent or retried with little time left would end with an unknown outcome.
func TestUpstream_ASlowHandshakeEndsInARefusal(t *testing.T) {
	t.Parallel()
	const timeout = 2 * time.Second
	for method, body := range map[string]string{"GET": "", "PUT": "1"} {
		s := newStage(t, func(c *Config) { c.Timeout, c.CheckInterval = timeout, time.Hour })
		s.delayDials(0, timeout*4/10)
		s.problem(s.do(method, "/profile/a", body), 503, "busy")
		for name, r := range s.region {
			if n := r.served.Load(); n != 0 {
				t.Errorf("%s got %d requests with %s", name, n, method)
			}
		}
		if n := s.idle("us"); n != 0 {
			t.Errorf("%d connections without a first request are kept", n)
		}
	}
}

// The kernel of a frozen region accepts a connection, but its TLS handshake never ends.
func TestUpstream_AHandshakeEndsWhenItsRegionFailsTheHealthChecks(t *testing.T) {
	t.Parallel()
	s := newStage(t, func(c *Config) { c.Timeout, c.CheckTimeoutMargin = 15*time.Second, time.Second })
	s.router.table.regions[0].upstream.dial = func(ctx context.Context, _, _ string) (net.Conn, error) {
		s.region["us"].set(func(a *actor) { a.cut = true })
		<-ctx.Done()
		return nil, ctx.Err()
	}
	if got := s.do("POST", "/counter/a/incr", ""); got.status != http.StatusOK {
		t.Errorf("got status %d: %s", got.status, got.body)
	}
	s.asked(0, 1, 0)
}
