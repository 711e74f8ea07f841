package router

import (
	"net/http"
	"testing"
	"time"
)

func TestFailover_RequestsInFlightWhenARegionStopsBeingReady(t *testing.T) {
	for name, c := range map[string]struct {
		method, path string
		lost         []string
		want         string
	}{
		"a read is repeated":                 {"GET", "/counter?prefix=a", []string{"us"}, "eu"},
		"a write finishes":                   {"POST", "/counter/a/incr", []string{"us"}, "us"},
		"a read in the last region finishes": {"GET", "/counter/a", []string{"ap", "eu", "us"}, "us"},
		"a pinned read finishes":             {"GET", "/counter/us:a", []string{"us"}, "us"},
		"a pinned list finishes":             {"GET", "/counter?prefix=us:", []string{"us"}, "us"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStage(t, func(c *Config) { c.Timeout = time.Minute })
			s.router.table.mu.Lock()
			s.top.Pins = map[string]string{"us:": "us"}
			s.router.table.mergePinnedPrefixes()
			s.router.table.mu.Unlock()
			finish, replies := make(chan struct{}), make(chan reply, 1)
			s.region["us"].set(func(a *actor) {
				a.handler = func(_ http.ResponseWriter, r *http.Request) {
					select {
					case <-finish:
					case <-r.Context().Done():
					}
				}
			})
			go func() { replies <- s.exchange(c.method, c.path, "") }()
			s.until("us has the request", func() bool { return s.region["us"].served.Load() == 1 })
			for _, lost := range c.lost {
				s.region[lost].set(func(a *actor) { a.ready = false })
				s.until(lost+" is not ready", func() bool { return !s.router.table.status().Regions[s.router.table.indexOf(lost)].Ready })
			}
			if c.want == "us" {
				close(finish)
			}
			s.until("the client has a response", func() bool { return len(replies) > 0 })
			s.servedBy(<-replies, c.want)
		})
	}
}
