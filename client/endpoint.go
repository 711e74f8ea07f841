package client

import (
	"cmp"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// endpoint is a configured address, with its availability and the region that serves it.
type endpoint struct {
	address string
	format  atomic.Pointer[cachedFormat] // nil if the server may have restarted since it was asked
	probing atomic.Bool                  // a probe is running in the background

	mu                sync.Mutex
	lastServingRegion string        // the region that last responded at this address
	routerRegion      string        // the region of the router that forwarded the last response; "" if there was no router
	multiRegion       bool          // several regions may respond here, because the address is a router or a proxy
	probeBackoff      time.Duration // the interval between probes; 0 while the endpoint is available
	nextProbe         time.Time
}

func newEndpoint(address string) *endpoint {
	return &endpoint{address: strings.TrimRight(address, "/")}
}

func (e *endpoint) setAvailable(available bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if available {
		e.probeBackoff = 0
		return
	}
	e.probeBackoff = min(max(2*e.probeBackoff, minProbeBackoff), maxProbeBackoff)
	e.nextProbe = time.Now().Add(e.probeBackoff)
}

func (e *endpoint) isAvailable() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.probeBackoff == 0
}

// recordResponder records which region served a response, and which router, if any, forwarded it.
func (e *endpoint) recordResponder(region, router string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if router != "" || region != "" && e.lastServingRegion != "" && region != e.lastServingRegion {
		e.multiRegion = true
	}
	if region != "" {
		e.lastServingRegion = region
	}
	e.routerRegion = router
}

// hostingRegion returns the region in which the endpoint is located, or "" if that is not known yet.
func (e *endpoint) hostingRegion() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return cmp.Or(e.routerRegion, e.lastServingRegion)
}

// isMultiRegion reports whether successive requests to the endpoint may reach different regions.
func (e *endpoint) isMultiRegion() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.multiRegion
}

// targetRegion returns the region to which a write is addressed, so that a retry cannot commit in a second region.
// Behind a router or proxy, only writes with the option Once are retried. Other writes get "", which allows any region.
func (e *endpoint) targetRegion(hasOnceOption bool) string {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.multiRegion && !hasOnceOption {
		return ""
	}
	return e.lastServingRegion
}

// orderedEndpoints returns the available endpoints followed by the others, each group in the order of Config.Addresses.
// It also starts the probes that are due.
func (c *Client) orderedEndpoints() []*endpoint {
	var available, others []*endpoint
	for _, e := range c.endpoints {
		if e.isAvailable() {
			available = append(available, e)
		} else {
			c.startProbe(e)
			others = append(others, e)
		}
	}
	return append(available, others...)
}
