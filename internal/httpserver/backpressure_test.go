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

// pausesAfter sends two requests on each of some connections at once, and returns how long each connection took. All
// responses have the given status.
func pausesAfter(t *testing.T, cs *listener, conns, length, status int) []time.Duration {
	cs.server = &Server{MemoryBudget: DefaultMemoryBudget, Handler: func(req *fasthttp.RequestCtx) {
		if _, err := ReadBody(req, nil, 8<<20); err != nil {
			t.Error(err)
		}
		req.SetStatusCode(status)
	}}
	pauses, began := make([]time.Duration, conns), time.Now()
	var served sync.WaitGroup
	for i := range pauses {
		served.Go(func() {
			req := new(fasthttp.RequestCtx)
			req.Init2(cs.wrap(&played{}), nil, true)
			req.Request.SetBodyStream(http.NoBody, length)
			cs.server.handle(req)
			cs.server.handle(req)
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
			{1600, 64 << 10, http.StatusServiceUnavailable, 3 * time.Second},
			{512, chunkedLength, http.StatusServiceUnavailable, time.Second},
			{1, 8 << 20, http.StatusServiceUnavailable, 2 * time.Millisecond},
			{512, 4 << 10, http.StatusServiceUnavailable, 0},
			{512, 64 << 10, http.StatusOK, 0},
		} {
			if got := slices.Max(pausesAfter(t, cs, c.conns, c.bodyBytes, c.status)); got != c.longest {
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
		if got := slices.Max(pausesAfter(t, newListener(nil, nil, stopping), 512, 64<<10, http.StatusServiceUnavailable)); got != stopAfter {
			t.Errorf("the longest pause was %v, want %v", got, stopAfter)
		}
	})
}
