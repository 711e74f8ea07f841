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

// outcome is what one attempt says about the effect of the request.
type outcome uint8

const (
	answered  outcome = iota // success or error: another attempt would give the same
	refused                  // it had no effect
	uncertain                // it may have had one
)

// slow is the time without an answer after which an endpoint counts as unavailable, even if the
// caller's context had ended by then: it may have been short.
const slow = time.Second

// attempt sends a request to one endpoint, if that understands it.
func (c *Client) attempt(ctx context.Context, e *endpoint, r request.Request) (request.Answer, outcome, error) {
	path, _, _ := strings.Cut(r.Path[1:], "?")
	class, _, _ := strings.Cut(path, "/")
	begun, seen, o := time.Now(), Attempt{Address: e.address, Method: r.Method, Class: class}, refused
	answer, err := c.checkFormat(ctx, e, r)
	if err == nil {
		answer, seen.Status, o, err = c.send(ctx, e, r)
	}
	seen.Region, seen.Err, seen.Took = answer.Region, err, time.Since(begun)
	c.cfg.Observe(ctx, seen)
	return answer, o, err
}

// send sends a request once. The status is 0 without an answer.
func (c *Client) send(ctx context.Context, e *endpoint, r request.Request) (answer request.Answer, status int, o outcome, err error) {
	begun, dialed, connected := time.Now(), false, false
	trace := &httptrace.ClientTrace{
		GetConn: func(string) { dialed = true }, // unless the transport is one that tells nothing
		GotConn: func(httptrace.GotConnInfo) { connected = true },
	}
	r.TraceParent, r.TraceState = traceOf(ctx)
	resp, body, err := r.Send(httptrace.WithClientTrace(ctx, trace), c.cfg.HTTP, e.address)
	if err != nil {
		if err = e.unanswered(ctx, time.Since(begun), err); dialed && !connected || certificateRefused(err) {
			return answer, 0, refused, err
		}
		return answer, 0, uncertain, err
	}
	e.answeredBy(resp.Header.Get("X-Served-By"), resp.Header.Get("X-Routed-By"))
	read := r.Read
	switch {
	case r.Path == atomicPath:
		read = readAtomic
	case request.AboutErasure(r.Path):
		read = e.readErasure
	}
	answer, err = read(resp, body)
	e.setAvailable(!errors.Is(err, request.NotReady))
	return answer, resp.StatusCode, outcomeOf(err), err
}

// unanswered notes that a request has failed without an answer, and returns the error for the caller.
func (e *endpoint) unanswered(ctx context.Context, took time.Duration, err error) error {
	if ctx.Err() == nil || !errors.Is(ctx.Err(), context.Canceled) && took >= slow {
		e.setAvailable(false)
	}
	return fmt.Errorf("%s does not answer: %w", e.address, err)
}

// otherRegion says that the write names another region, and was not made.
const otherRegion = request.Reason("other-region")

// outcomeOf interprets an answer as docs/api.md describes. A proxy may answer with an error after a
// region has written, unless the error is about the request itself, or says that there were too many.
// So may a router that has a fault.
func outcomeOf(err error) outcome {
	p := (*Problem)(nil)
	switch {
	case !errors.As(err, &p), errors.Is(err, ErrNotAcknowledged): // the write stands
		return answered
	case p.Status == http.StatusServiceUnavailable && !p.Foreign(), p.Status == http.StatusTooManyRequests, errors.Is(err, otherRegion):
		return refused
	case p.Status >= 500, p.Foreign() && (p.Status < 400 || p.Status == http.StatusRequestTimeout):
		return uncertain
	}
	return answered
}

// probe asks an endpoint whether it serves, and which region does. An unavailable one is asked so that no call has to try it. It
// does so on a new connection: an old one may be what is dead.
func (c *Client) probe(ctx context.Context, e *endpoint) (serves bool) {
	ctx, cancel := context.WithTimeout(ctx, slow)
	defer cancel()
	resp, _, err := request.Request{Method: http.MethodGet, Path: "/readyz"}.Send(ctx, c.probes, e.address)
	if err == nil {
		e.answeredBy(resp.Header.Get("X-Served-By"), resp.Header.Get("X-Routed-By"))
	}
	serves = err == nil && resp.StatusCode == http.StatusOK
	e.setAvailable(serves)
	return serves
}
