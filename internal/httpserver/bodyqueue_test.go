package httpserver

import (
	"bufio"
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"
)

// readBodyOfLength calls ReadBody for a new connection whose request announces the given length.
func readBodyOfLength(cs *listener, length int, buffer []byte) error {
	req := new(fasthttp.RequestCtx)
	req.Init2(cs.wrap(&played{}), nil, true)
	req.Request.SetBodyStream(http.NoBody, length)
	_, err := ReadBody(req, buffer, 8<<20)
	return err
}

// The test's goroutine stands for a region's writer. Without the queue, it waits for most of the requests at once.
func TestBodyQueue_LetsOtherGoroutinesRun(t *testing.T) {
	const requests, length, maxInARow = 4000, 64 << 10, 200
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	cs := newListener(nil, &Server{MemoryBudget: DefaultMemoryBudget})
	var read, ended atomic.Int64
	var all sync.WaitGroup
	arrived := make(chan struct{})
	buffer := make([]byte, 0, smallBodyLimit) // It stays empty. Allocations would make requests wait for the collector.
	for range requests {
		all.Go(func() {
			<-arrived
			defer ended.Add(1)
			if err := readBodyOfLength(cs, length, buffer); err == nil {
				read.Add(1)
			} else if !errors.Is(err, ErrBodyQueueTimeout) { // A stalled machine can cause the timeout.
				t.Error(err)
			}
		})
	}
	close(arrived)
	var seen, inARow int64
	for ; ended.Load() < requests; runtime.Gosched() {
		now := read.Load()
		inARow, seen = max(inARow, now-seen), now
	}
	all.Wait()
	if inARow = max(inARow, read.Load()-seen); inARow > maxInARow {
		t.Errorf("%d bodies were read while another goroutine was runnable, want at most %d", inARow, maxInARow)
	}
}

func TestBodyQueue_RefusesAllButTinyBodiesAfterItsTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cs := newListener(nil, &Server{MemoryBudget: DefaultMemoryBudget})
		cs.bodyQueue.lock <- struct{}{}
		for length, waits := range map[int]bool{1: false, 4 << 10: false, 4<<10 + 1: true, 8 << 20: true, chunkedLength: true} {
			want, wantWait := error(nil), time.Duration(0)
			if waits {
				want, wantWait = ErrBodyQueueTimeout, 3*time.Second
			}
			began := time.Now()
			if err := readBodyOfLength(cs, length, nil); !errors.Is(err, want) || time.Since(began) != wantWait {
				t.Errorf("a body of length %d got %v after %v, want %v after %v", length, err, time.Since(began), want, wantWait)
			}
		}
	})
}

// fasthttp discards a small body, so that its connection serves the next request. A large one is not worth reading.
func TestBodyQueue_KeepsTheConnectionOfASmallBody(t *testing.T) {
	for length, want := range map[int][]int{64 << 10: {503, 200}, 1 << 20: {503}} {
		synctest.Test(t, func(t *testing.T) {
			s := &Server{MemoryBudget: DefaultMemoryBudget, MaxHeaderBytes: MaxHeaderBytes, Handler: func(req *fasthttp.RequestCtx) {
				if _, err := ReadBody(req, nil, 8<<20); err != nil {
					req.SetStatusCode(http.StatusServiceUnavailable)
					LingerIfBodyUnread(req)
				}
			}}
			const put = "PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n%s"
			client := &played{in: strings.NewReader(fmt.Sprintf(put+put, length, strings.Repeat("x", length), 1, "x"))}
			cs := newListener(nil, s)
			cs.bodyQueue.lock <- struct{}{}
			cs.activeConns.Add(1)
			server := s.newFastHTTPServer()
			server.NoDefaultDate = true // The goroutine that updates the date never ends.
			c := cs.wrap(client)
			if err := server.ServeConn(c); err != nil {
				t.Fatal(err)
			}
			if lingers := c.clientMayStillBeSending.Load(); lingers != (len(want) == 1) {
				t.Errorf("after a body of %d bytes, the close lingers: %t", length, lingers)
			}
			var got []int
			for responses := bufio.NewReader(&client.out); ; {
				resp, err := http.ReadResponse(responses, nil)
				if err != nil {
					break
				}
				got = append(got, resp.StatusCode)
				resp.Body.Close()
			}
			if !slices.Equal(got, want) {
				t.Errorf("a body of %d bytes and a tiny one got %v, want %v", length, got, want)
			}
		})
	}
}
