package router

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
)

// A long response is passed on as it comes, with the trailer that the region did not announce.
func TestStream_LongResponses(t *testing.T) {
	s := newStage(t)
	seen := make(chan struct{})
	first := strings.Repeat("line\n", 20_000)
	s.region["us"].set(func(a *actor) {
		a.handler = func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprint(w, first)
			_ = http.NewResponseController(w).Flush()
			select {
			case <-seen:
				fmt.Fprint(w, "last")
			case <-r.Context().Done():
			}
			w.Header().Set(http.TrailerPrefix+versionVectorHeader, "us=7")
		}
	})
	w := s.wire()
	w.Send(t, "POST /batch HTTP/1.1\r\nContent-Length: 0\r\n"+end)
	resp, err := http.ReadResponse(w.Responses, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if _, err := io.ReadFull(resp.Body, make([]byte, len(first))); err != nil {
		t.Fatal(err)
	}
	close(seen)
	if rest, err := io.ReadAll(resp.Body); string(rest) != "last" || err != nil || resp.Trailer.Get(versionVectorHeader) != "us=7" {
		t.Errorf("got %q, %v and %v", rest, err, resp.Trailer)
	}
	if got := s.regionStatus("eu").RequiredVector; got != "us=7" {
		t.Errorf("%q is demanded of eu, want what the trailer showed", got)
	}
}

// A busy region may pause a batch for longer than the router's timeouts. That ends only if it also fails health checks.
func TestStream_PausedBatch(t *testing.T) {
	const timeout = 300 * time.Millisecond
	first := strings.Repeat("line\n", 20_000)
	for name, c := range map[string]struct {
		checks  []checkResult
		isWhole bool
	}{
		"healthy":                    {nil, true},
		"one lost check":             {[]checkResult{checkNoResponse}, true},
		"not ready":                  {[]checkResult{checkRefused}, true},
		"unresponsive":               {[]checkResult{checkNoResponse, checkNoResponse}, false},
		"not ready and unresponsive": {[]checkResult{checkRefused, checkNoResponse}, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStage(t, func(c *Config) { c.Timeout, c.CheckInterval = timeout, time.Hour })
			s.region["us"].set(func(a *actor) {
				a.handler = func(w http.ResponseWriter, r *http.Request) {
					fmt.Fprint(w, first)
					_ = http.NewResponseController(w).Flush()
					if poll.Sleep(r.Context(), 7*timeout) {
						fmt.Fprint(w, "last")
					}
				}
			})
			w := s.wire()
			w.Send(t, "POST /batch HTTP/1.1\r\nContent-Length: 0\r\n"+end)
			resp, err := http.ReadResponse(w.Responses, nil)
			if err != nil {
				t.Fatal(err)
			}
			for _, result := range c.checks {
				s.router.table.recordHealthCheck(0, result, name, time.Now())
			}
			body, err := io.ReadAll(resp.Body)
			if _ = resp.Body.Close(); (err == nil && string(body) == first+"last") != c.isWhole {
				t.Errorf("got %d bytes and %v, want the whole response: %t", len(body), err, c.isWhole)
			}
		})
	}
}

// Who goes on reading gets the whole of a large response, however long that takes, and though the region is taken for
// silent meanwhile.
func TestStream_SteadyReader(t *testing.T) {
	const limit, size = 300 * time.Millisecond, 3 << 20
	s := newStage(t, func(c *Config) { c.Timeout, c.WriteTimeout, c.CheckInterval = 2*limit, limit, time.Hour })
	s.region["us"].set(func(a *actor) {
		a.handler = func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(make([]byte, size)) }
	})
	w := s.wire()
	if err := w.Conn.(*net.TCPConn).SetReadBuffer(64 << 10); err != nil { // little is on the way; with less than a segment, TCP itself pauses
		t.Fatal(err)
	}
	w.Send(t, "GET /text/a HTTP/1.1\r\n"+end)
	resp, err := http.ReadResponse(w.Responses, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	for got := 0; got < size; time.Sleep(10 * time.Millisecond) {
		n, err := io.ReadFull(resp.Body, make([]byte, 32<<10))
		if got += n; err != nil {
			t.Fatalf("got %d bytes, %v, want %d", got, err, size)
		}
		if got == size/2 {
			s.router.table.regions[0].upstream.markUnreachable(false)
		}
	}
}

// The console sends each event at once, and notices that its reader has gone.
func TestStream_ConsoleEvents(t *testing.T) {
	tick, gone := make(chan struct{}), make(chan struct{})
	s := newStage(t, func(c *Config) {
		c.Console = page(func(w http.ResponseWriter, _ *http.Request) {
			defer close(gone)
			for err := error(nil); err == nil; <-tick {
				_, err = io.WriteString(w, "data: 1\n\n")
				err = errors.Join(err, http.NewResponseController(w).Flush())
			}
		})
	})
	w := s.wire()
	w.Send(t, "GET /console/events HTTP/1.1\r\n"+end)
	resp, err := http.ReadResponse(w.Responses, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	for range 3 {
		if _, err := io.ReadFull(resp.Body, make([]byte, len("data: 1\n\n"))); err != nil {
			t.Fatal(err)
		}
		tick <- struct{}{}
	}
	w.Close()
	limit := time.After(10 * time.Second)
	for {
		select {
		case tick <- struct{}{}:
		case <-gone:
			return
		case <-limit:
			t.Fatal("the console writes on")
		}
	}
}

// A handler that panics harms nobody else.
func TestStream_Panic(t *testing.T) {
	s := newStage(t, func(c *Config) {
		c.Console = page(func(http.ResponseWriter, *http.Request) { panic("no console") })
	})
	s.problem(s.do("GET", "/console", ""), 500, "internal")
	if got := s.do("GET", "/healthz", ""); got.status != 200 {
		t.Errorf("got %+v", got)
	}
}
