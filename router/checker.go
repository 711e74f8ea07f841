package router

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"syscall"
	"time"

	"github.com/pangea-db/pangea/internal/dial"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region/contract"
)

// healthChecker checks the health of one region, over the same network path that requests take.
type healthChecker struct {
	table       *regionTable
	regionIndex int
	timeout     time.Duration // the timeout of one check
	client      http.Client
	wake        chan struct{} // requests an immediate check

	pinnedPrefixesDigest *string // the hash of the region's pinned key prefixes when they were last fetched; nil before that
}

func newHealthChecker(w *regionTable, i int) *healthChecker {
	return &healthChecker{
		table: w, regionIndex: i, wake: make(chan struct{}, 1), timeout: w.regions[i].configuredRTT + w.cfg.CheckTimeoutMargin,
		client: http.Client{
			Transport:     &http.Transport{DialContext: w.regions[i].upstream.dial}, // a dedicated connection, so that health checks do not queue behind requests
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
	}
}

// A router counts as idle after the threshold without a request. Its health check interval then grows by the factor.
const routerIdleThreshold, idleCheckIntervalFactor = 10 * time.Second, 12

// run checks the region periodically until ctx ends. If a ready region fails a check, the next check follows
// immediately.
func (p *healthChecker) run(ctx context.Context) {
	defer p.client.CloseIdleConnections()
	interval := p.table.cfg.CheckInterval
	due := time.Now().Add(interval)
	for {
		select {
		case <-ctx.Done():
			return
		case now := <-time.After(time.Until(due)):
			p.table.regions[p.regionIndex].upstream.closeIdle(idleConnTimeout)
			p.table.regions[p.regionIndex].feedUpstream.closeIdle(idleConnTimeout)
			if due = now.Add(interval); p.table.canSlowHealthChecks(p.regionIndex) {
				due = now.Add(idleCheckIntervalFactor * interval)
			}
		case <-p.wake:
			if soon := time.Now().Add(interval); soon.Before(due) {
				due = soon
			}
		}
		for p.check(ctx) {
		}
	}
}

// checkNow requests an immediate check, without waiting for it.
func (p *healthChecker) checkNow() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// check runs one health check. It returns true if the region failed the check but still counts as ready.
func (p *healthChecker) check(ctx context.Context) (suspect bool) {
	start := time.Now()
	v, reason := p.probe(ctx)
	if ctx.Err() != nil {
		return false
	}
	p.table.metrics.checkDuration[p.regionIndex].Observe(time.Since(start).Seconds())
	return p.table.recordHealthCheck(p.regionIndex, v, reason, start)
}

func (p *healthChecker) probe(ctx context.Context) (checkResult, string) {
	limited, cancel := dial.WithLoadTolerantTimeout(ctx, p.timeout)
	defer cancel()
	sawWrites := p.table.hasSeenWrites()
	resp, body, err := request.Request{Method: http.MethodGet, Path: readyPath}.Send(limited, &p.client, "http://"+p.table.regions[p.regionIndex].addr)
	if err != nil {
		return classifyFailure(err)
	}
	stopping := resp.Header.Get(contract.StoppingHeader) != ""
	p.table.followRegionDrain(p.regionIndex, resp.Header.Get(contract.DrainHeader), stopping)
	if p.table.lacksWorldData(p.regionIndex, resp.Header, sawWrites) {
		return checkRefused, lacksDataReason
	}
	if resp.StatusCode == http.StatusOK || stopping {
		if err := p.refreshPinnedPrefixes(ctx, resp.Header.Get(contract.PinsHeader)); err != nil {
			return classifyFailure(err)
		}
		format := request.ParseFormat(resp.Header.Get(request.FormatHeader))
		p.table.regions[p.regionIndex].upstream.formatVersion.Store(int64(format))
		p.table.extendHoldDown(p.regionIndex, body, time.Now())
		p.table.recordStaleness(p.regionIndex, reportsStale(resp.Header, body), time.Now())
		if !stopping {
			p.table.regions[p.regionIndex].lastReadyResponse.Store(&readyResponse{resp.Header, body})
		}
		return checkPassed, ""
	}
	return checkRefused, fmt.Sprintf("responds with %d: %s", resp.StatusCode, errorDetail(body))
}

// classifyFailure distinguishes a region that is down from one that may only be slow, and returns a reason for the
// status page.
func classifyFailure(err error) (checkResult, string) {
	var timeout net.Error
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return checkRefused, "refuses connections"
	case errors.As(err, &timeout) && timeout.Timeout():
		return checkNoResponse, "does not respond in time"
	case errors.Is(err, io.EOF), errors.Is(err, syscall.ECONNRESET):
		return checkNoResponse, "closes connections without a response"
	}
	return checkNoResponse, err.Error()
}

// errorDetail returns the detail of a problem response, or the first line of any other body.
func errorDetail(body []byte) string {
	if p := parseProblem(body); p.Detail != "" {
		return p.Detail
	}
	line, _, _ := bytes.Cut(bytes.TrimSpace(body), []byte("\n"))
	return string(line[:min(len(line), 200)])
}
