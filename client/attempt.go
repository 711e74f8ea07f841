package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"strings"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

// attemptOutcome classifies the result of one attempt by whether the request can be retried.
type attemptOutcome uint8

const (
	outcomeFinal    attemptOutcome = iota // a success, or an error that another attempt would get too
	outcomeNoEffect                       // the attempt had no effect
	outcomeUnknown                        // the attempt may have taken effect
)

// attempt sends the request to the endpoint once, provided that the server's version supports the request. It reports
// the result to Config.Observe.
func (c *Client) attempt(ctx context.Context, e *endpoint, r request.Request) (request.Response, attemptOutcome, error) {
	defer c.probeIfSlow(ctx, e)()
	path, _, _ := strings.Cut(r.Path[1:], "?")
	class, _, _ := strings.Cut(path, "/")
	begun, seen, o := time.Now(), Attempt{Address: e.address, Method: r.Method, Class: class}, outcomeNoEffect
	response, err := e.checkFormatSupported(ctx, c.cfg.HTTP, r)
	if err == nil {
		response, seen.Status, o, err = c.send(ctx, e, r)
	}
	if o != outcomeFinal {
		e.format.Store(nil)
	}
	seen.Region, seen.Err, seen.Took = response.Region, err, time.Since(begun)
	c.cfg.Observe(ctx, seen)
	return response, o, err
}

// send sends the request to the endpoint once. The returned HTTP status is 0 if there was no response.
func (c *Client) send(ctx context.Context, e *endpoint, r request.Request) (response request.Response, status int, o attemptOutcome, err error) {
	dialed, connected := false, false
	var formatErr error
	trace := &httptrace.ClientTrace{
		GetConn: func(string) { dialed = true }, // a custom http.RoundTripper may never call these httptrace hooks
		GotConn: func(info httptrace.GotConnInfo) {
			if connected, formatErr = true, nil; !info.Reused { // a new connection may lead to another build
				e.format.Store(nil)
				if _, formatErr = e.checkFormatSupported(ctx, c.unpooled, r); formatErr != nil {
					_ = info.Conn.Close() // nothing has been sent yet
				}
			}
		},
	}
	r.TraceParent, r.TraceState = traceHeadersFromContext(ctx)
	resp, body, err := r.Send(httptrace.WithClientTrace(ctx, trace), c.cfg.HTTP, e.address)
	if err != nil && formatErr != nil {
		return response, 0, outcomeNoEffect, formatErr
	} else if err != nil {
		if err = e.recordNoResponse(ctx, err); dialed && !connected || certificateRefused(err) {
			return response, 0, outcomeNoEffect, err
		}
		return response, 0, outcomeUnknown, err
	}
	e.recordResponder(resp.Header.Get("X-Served-By"), resp.Header.Get("X-Routed-By"))
	read := r.ParseResponse
	switch {
	case r.Path == atomicPath:
		read = parseAtomicResponse
	case request.IsErasurePath(r.Path):
		read = e.parseErasureResponse
	}
	response, err = read(resp, body)
	if strings.HasPrefix(r.Path, "/index/") && errors.Is(err, request.Reason("no-route")) {
		err = fmt.Errorf("%w: the region at %s knows no indexes", ErrOlderBuild, e.address)
	}
	response.Stale = isStale(resp.Header)
	e.setAvailable(!errors.Is(err, request.NotReady) && !response.Stale)
	return response, resp.StatusCode, outcomeOfError(err), err
}

// recordNoResponse marks the endpoint as unavailable, unless the request ended with its context; see probeIfSlow. It
// returns err with the endpoint's address added.
func (e *endpoint) recordNoResponse(ctx context.Context, err error) error {
	if ctx.Err() == nil {
		e.setAvailable(false)
	}
	return fmt.Errorf("%s does not respond: %w", e.address, err)
}

// errWrongRegion means that a region refused a write that was addressed to a different region.
const errWrongRegion = request.Reason("other-region")

// outcomeOfError determines from an error response whether the request may have taken effect (see docs/api.md). Most errors
// of a proxy leave that unknown, because the proxy may fail after a region has committed the write.
func outcomeOfError(err error) attemptOutcome {
	p := (*Problem)(nil)
	switch {
	case !errors.As(err, &p), errors.Is(err, ErrNotAcknowledged): // ErrNotAcknowledged is final, because the write was committed
		return outcomeFinal
	case p.Status == http.StatusServiceUnavailable && !p.Foreign(), p.Status == http.StatusTooManyRequests, errors.Is(err, errWrongRegion):
		return outcomeNoEffect
	case p.Status >= 500, p.Foreign() && (p.Status < 400 || p.Status == http.StatusRequestTimeout):
		return outcomeUnknown
	}
	return outcomeFinal
}
