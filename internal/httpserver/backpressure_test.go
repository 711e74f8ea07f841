package httpserver

import (
	"net"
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
	next                     nextConn
	wait                     time.Duration // the time between the requests
}

// nextConn says which connection a client's second request uses.
type nextConn int

const (
	sameConn nextConn = iota
	replacementConn
	additionalConn // the first connection stays open
	otherClientsConn
)

// connFrom is a connection from 127.0.0.host.
type connFrom struct {
	played
	host byte
}

func (c *connFrom) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, c.host)} }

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
		cs.server.handle(req)
	}
	accept := func(host byte) *conn {
		cs.activeConns.Add(1)
		return cs.wrap(&connFrom{host: host})
	}
	time.Sleep(retryPeriod) // The refusals of an earlier flood no longer count.
	pauses := make([]time.Duration, f.conns)
	var served sync.WaitGroup
	for i := range pauses {
		served.Go(func() {
			c := accept(1)
			send(c, 1)
			if f.next == replacementConn || f.next == otherClientsConn {
				c.Close()
			}
			switch time.Sleep(f.wait); f.next {
			case replacementConn, additionalConn:
				c = accept(1)
			case otherClientsConn:
				c = accept(2)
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

			{conns: 512, bodyBytes: 64 << 10, status: refused, next: replacementConn}:                  time.Second,
			{conns: 512, bodyBytes: 64 << 10, status: refused, next: additionalConn}:                   0,
			{conns: 512, bodyBytes: 64 << 10, status: refused, next: otherClientsConn}:                 0,
			{conns: 1, bodyBytes: 64 << 10, status: refused, next: replacementConn, wait: retryPeriod}: 0,
			{conns: 512, bodyBytes: 64 << 10, status: http.StatusOK, next: replacementConn}:            0,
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

// A router that closes one idle connection must not be delayed on all its new ones.
func TestPause_AClosedConnectionDelaysOnlyOneNewOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cs := newListener(nil, &Server{}, nil)
		refused := cs.wrap(&played{})
		refused.lastStatus.Store(http.StatusServiceUnavailable)
		cs.refusedClients.recordClose(refused)
		if first, second := cs.wrap(&played{}).mayBeRetry(), cs.wrap(&played{}).mayBeRetry(); !first || second {
			t.Errorf("two new connections count as retries: %t and %t, want only the first", first, second)
		}
	})
}
