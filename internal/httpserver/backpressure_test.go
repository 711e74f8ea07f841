package httpserver

import (
	"net/http"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"
)

// flood describes clients that each send two requests, whose responses all have the same status.
type flood struct {
	conns, bodyBytes, status int
	reconnect                bool          // the second request has a new connection
	wait                     time.Duration // the time between the requests
	via                      string
}

// longestPause returns the longest time that a client's second request took.
func (f flood) longestPause(t *testing.T, cs *listener) time.Duration {
	cs.server = &Server{MemoryBudget: DefaultMemoryBudget, Handler: func(req *fasthttp.RequestCtx) {
		if _, err := ReadBody(req, nil, 8<<20); err != nil {
			t.Error(err)
		}
		req.SetStatusCode(f.status)
	}}
	send := func(c *conn, bodyBytes int) {
		req := new(fasthttp.RequestCtx)
		req.Init2(c, nil, true)
		req.Request.SetBodyStream(http.NoBody, bodyBytes)
		req.Request.Header.Set("Via", f.via)
		cs.server.handle(req)
	}
	time.Sleep(retryPeriod) // The refusals of an earlier flood no longer count.
	pauses := make([]time.Duration, f.conns)
	var served sync.WaitGroup
	for i := range pauses {
		served.Go(func() {
			c := cs.wrap(&played{})
			send(c, 1)
			if time.Sleep(f.wait); f.reconnect {
				c = cs.wrap(&played{})
			}
			began := time.Now()
			send(c, f.bodyBytes)
			pauses[i] = time.Since(began).Round(time.Millisecond)
		})
	}
	served.Wait()
	return slices.Max(pauses)
}

func TestPause_GrowsWithTheRefusedBytes(t *testing.T) {
	const refused = http.StatusServiceUnavailable
	synctest.Test(t, func(t *testing.T) {
		cs := newListener(nil, nil, nil)
		for f, want := range map[flood]time.Duration{
			{conns: 512, bodyBytes: 64 << 10, status: refused}:       time.Second,
			{conns: 512, bodyBytes: 8 << 10, status: refused}:        time.Second / 8,
			{conns: 1600, bodyBytes: 64 << 10, status: refused}:      3 * time.Second,
			{conns: 512, bodyBytes: chunkedLength, status: refused}:  time.Second,
			{conns: 1, bodyBytes: 8 << 20, status: refused}:          2 * time.Millisecond,
			{conns: 512, bodyBytes: 4 << 10, status: refused}:        0,
			{conns: 512, bodyBytes: 64 << 10, status: http.StatusOK}: 0,

			{conns: 512, bodyBytes: 64 << 10, status: refused, reconnect: true}:                   time.Second,
			{conns: 512, bodyBytes: 64 << 10, status: refused, reconnect: true, via: "1.1 nginx"}: time.Second,
			{conns: 512, bodyBytes: 64 << 10, status: refused, reconnect: true, via: RouterVia}:   0,
			{conns: 1, bodyBytes: 64 << 10, status: refused, reconnect: true, wait: retryPeriod}:  0,
			{conns: 512, bodyBytes: 64 << 10, status: http.StatusOK, reconnect: true}:             0,
		} {
			if got := f.longestPause(t, cs); got != want {
				t.Errorf("%+v: the longest pause was %v, want %v", f, got, want)
			}
		}
	})
}

func TestPause_EndsWhenTheServerStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const stopAfter = 100 * time.Millisecond
		stopping := make(chan struct{})
		time.AfterFunc(retryPeriod+stopAfter, func() { close(stopping) })
		f := flood{conns: 512, bodyBytes: 64 << 10, status: http.StatusServiceUnavailable}
		if got := f.longestPause(t, newListener(nil, nil, stopping)); got != stopAfter {
			t.Errorf("the longest pause was %v, want %v", got, stopAfter)
		}
	})
}
