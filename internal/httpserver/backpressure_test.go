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

// pausesAfter serves a request on each of some connections at once, and returns their pauses.
func pausesAfter(cs *listener, conns, bodyBytes, status int) []time.Duration {
	cs.server = &Server{Handler: func(req *fasthttp.RequestCtx) { req.SetStatusCode(status) }}
	pauses, began := make([]time.Duration, conns), time.Now()
	var served sync.WaitGroup
	for i := range pauses {
		served.Go(func() {
			c, req := cs.wrap(&played{}), new(fasthttp.RequestCtx)
			req.Init2(c, nil, true)
			req.Request.Header.SetContentLength(bodyBytes)
			cs.server.handle(req)
			c.onStateChange(fasthttp.StateIdle)
			pauses[i] = time.Since(began).Round(time.Millisecond)
		})
	}
	served.Wait()
	return pauses
}

func TestPause_GrowsWithTheRefusedBytes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cs := newListener(nil, nil, nil)
		for _, c := range []struct {
			conns, bodyBytes, status int
			longest                  time.Duration
		}{
			{512, 64 << 10, http.StatusServiceUnavailable, time.Second},
			{512, 8 << 10, http.StatusServiceUnavailable, time.Second / 8},
			{3000, 64 << 10, http.StatusServiceUnavailable, 5 * time.Second},
			{1, 64 << 10, http.StatusServiceUnavailable, 2 * time.Millisecond},
			{512, 4 << 10, http.StatusServiceUnavailable, 0},
			{512, 64 << 10, http.StatusOK, 0},
		} {
			if got := slices.Max(pausesAfter(cs, c.conns, c.bodyBytes, c.status)); got != c.longest {
				t.Errorf("%+v: the longest pause was %v", c, got)
			}
		}
	})
}

func TestPause_EndsWhenTheServerStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const stopAfter = 100 * time.Millisecond
		stopping := make(chan struct{})
		time.AfterFunc(stopAfter, func() { close(stopping) })
		if got := slices.Max(pausesAfter(newListener(nil, nil, stopping), 512, 64<<10, http.StatusServiceUnavailable)); got != stopAfter {
			t.Errorf("the longest pause was %v, want %v", got, stopAfter)
		}
	})
}
