package client

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

const (
	// probeTimeout is how long an endpoint may take to respond to a probe.
	probeTimeout = time.Second
	// probeSlowAfter is how long a request waits before its endpoint is probed. The probe ends before readTimeout does,
	// so the caller's next request avoids a silent endpoint.
	probeSlowAfter = 500 * time.Millisecond
	// Bounds of the exponential backoff between probes of an endpoint.
	minProbeBackoff, maxProbeBackoff = 200 * time.Millisecond, time.Second
)

// probeIfSlow probes the endpoint if a request that begins now is slow or times out. That alone shows no failure,
// because the region may be waiting for one user's session. The caller must call done when the request has ended.
func (c *Client) probeIfSlow(ctx context.Context, e *endpoint) (done func()) {
	timer := time.AfterFunc(probeSlowAfter, func() { c.startProbe(e) })
	return func() {
		timer.Stop()
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			c.startProbe(e)
		}
	}
}

// startProbe probes the endpoint in the background, unless a probe is running or the last one was too recent.
func (c *Client) startProbe(e *endpoint) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if time.Now().Before(e.nextProbe) || !e.probing.CompareAndSwap(false, true) {
		return
	}
	e.nextProbe = time.Now().Add(minProbeBackoff)
	go func() {
		defer e.probing.Store(false)
		c.probe(context.Background(), e)
	}()
}

// probe records whether the endpoint is ready, and which region serves it. Probes detect recovery without risking an
// application's request. Each probe uses a new connection, because a pooled connection may have caused the failure.
func (c *Client) probe(ctx context.Context, e *endpoint) {
	probeCtx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	resp, _, err := request.Request{Method: http.MethodGet, Path: "/readyz"}.Send(probeCtx, c.unpooled, e.address)
	if err == nil {
		e.recordResponder(resp.Header.Get("X-Served-By"), resp.Header.Get("X-Routed-By"))
	} else if ctx.Err() != nil { // The caller has left too early to tell.
		c.startProbe(e)
		return
	}
	e.setAvailable(err == nil && resp.StatusCode == http.StatusOK && !isStale(resp.Header))
}

// isStale reports whether the endpoint is a region that cannot merge its peers' writes. A router avoids those by itself.
func isStale(response http.Header) bool {
	return response.Get("X-Stale") != "" && response.Get("X-Routed-By") == ""
}
