package client

import (
	"cmp"
	"context"
	"strings"
	"sync"
	"time"
)

// endpoint is an address, and what is known of it.
type endpoint struct {
	address string

	mu        sync.Mutex
	region    string        // the last one that answered there
	router    string        // through which it did, if any
	shared    bool          // several regions answer there: it is a router or a proxy
	pause     time.Duration // between probes; 0 while it is available
	nextProbe time.Time
}

func newEndpoint(address string) *endpoint {
	return &endpoint{address: strings.TrimRight(address, "/")}
}

// The time between probes of an unavailable endpoint doubles from the first to the longest.
const firstProbe, longestProbe = 200 * time.Millisecond, 5 * time.Second

func (e *endpoint) setAvailable(yes bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if yes {
		e.pause = 0
		return
	}
	e.pause = min(max(2*e.pause, firstProbe), longestProbe)
	e.nextProbe = time.Now().Add(e.pause)
}

func (e *endpoint) isAvailable() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.pause == 0
}

// answeredBy notes which region has answered, and through which router, if any.
func (e *endpoint) answeredBy(region, router string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if router != "" || region != "" && e.region != "" && region != e.region {
		e.shared = true
	}
	if region != "" {
		e.region = region
	}
	e.router = router
}

// place is the region that the endpoint is in, as far as is known.
func (e *endpoint) place() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return cmp.Or(e.router, e.region)
}

// isShared reports whether a repeat may reach another region than the last one that answered here.
func (e *endpoint) isShared() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.shared
}

// expected is the region that a write names here; "" if that is not known. One that the application has not named is not repeated
// at a shared address, and so may go to any.
func (e *endpoint) expected(named bool) string {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.shared && !named {
		return ""
	}
	return e.region
}

// check reports whether the endpoint is available, and if not, whether the caller must probe it.
func (e *endpoint) check(now time.Time) (available, probe bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.pause == 0 {
		return true, false
	}
	if now.Before(e.nextProbe) {
		return false, false
	}
	e.nextProbe = now.Add(longestProbe) // no second probe before the answer to this one
	return false, true
}

// order lists the available endpoints first, and otherwise keeps the order of Config.Addresses.
func (c *Client) order() []*endpoint {
	now := time.Now()
	var available, others []*endpoint
	for _, e := range c.endpoints {
		ok, probe := e.check(now)
		if probe {
			go c.probe(context.Background(), e)
		}
		if ok {
			available = append(available, e)
		} else {
			others = append(others, e)
		}
	}
	return append(available, others...)
}
