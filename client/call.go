package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

// call is the retry state of one request, which is sent to one endpoint after another.
//
// Regions do not share idempotency keys, so a write that may have taken effect is normally retried in the same region.
type call struct {
	client                *Client
	request               request.Request
	keys                  []string         // the record keys of the request, which may be pinned to a region
	canRetryInAnyRegion   bool             // the write may be retried in any region: it commits at most once, or a duplicate is harmless
	hasConditionalLines   bool             // the request is a batch in which a write has IfMatch or IfAbsent
	repeatable            bool             // the write needs no idempotency key; see Repeatable
	endpoints             []*endpoint      // the endpoints to try, in order
	lastErr               error            // the retryable error to report if the call times out
	idempotentWrite       *idempotentWrite // set if the application chose the idempotency key, with the option Once
	unknownOutcomeErr     error            // the error of an attempt that may have taken effect; nil if there was no such attempt
	requiredRegion        string           // the only region that may perform the write; "" if there is no such restriction
	attemptMayStillArrive bool             // an earlier attempt with the same idempotency key got no response, and may still reach the server

	retryAfter     time.Duration // the shortest Retry-After in the last pass over the endpoints; 0 if any endpoint sent none
	attemptTimeout time.Duration // the timeout of the next attempt; used only for writes that may be retried in any region

	passes            int // how many passes over the endpoints have begun
	catchUp           catchUp
	reconnectDeadline time.Time // when Config.ReconnectTimeout ends; zero unless the call is waiting to reconnect
}

// tryEndpoints tries each endpoint at most once, and reports whether the result is final.
func (t *call) tryEndpoints(ctx context.Context) (response request.Response, final bool, err error) {
	olderBuilds := 0          // the number of endpoints whose build does not support the request
	var regionalRefusal error // a refusal that another region might not repeat: a missing erasure or index, or too little stock
	t.passes++
	t.catchUp.refusal, t.catchUp.possible = nil, false
	endpoints := t.endpoints
	for i, e := range endpoints {
		if ctx.Err() != nil {
			return response, false, nil
		}
		last, problem := i == len(t.endpoints)-1, (*Problem)(nil)
		begun := time.Now()
		response, outcome, err := t.attempt(ctx, e, last)
		t.catchUp.record(e, begun, response, err)
		t.updateReconnectDeadline(begun, outcome, err)
		if i == 0 || response.RetryAfter < t.retryAfter {
			t.retryAfter = response.RetryAfter
		}
		at := destination{e, cmp.Or(response.Region, t.request.Region)}
		t.attemptMayStillArrive = t.attemptMayStillArrive || outcome == outcomeUnknown
		if t.idempotentWrite != nil && (outcome == outcomeUnknown || err == nil || errors.Is(err, ErrNotAcknowledged)) {
			t.idempotentWrite.sentTo, t.idempotentWrite.attemptMayStillArrive = at, t.attemptMayStillArrive
		}
		switch {
		case response.Stale && t.request.IsRead() && slices.ContainsFunc(endpoints[i+1:], (*endpoint).isAvailable): // try the next endpoint
		case t.canRetryInAnyRegion && outcome == outcomeUnknown: // try the next endpoint
		case t.unknownOutcomeErr != nil && (errors.Is(err, ErrUnauthorized) || errors.Is(err, ErrForbidden)): // the retry was denied, but the earlier attempt may have committed
			return response, true, &unknownOutcomeError{toPlainError(err)}
		case !t.canRetryInAnyRegion && errors.As(err, new(routerRetryError)): // a router retried the write, and the router's first attempt may have committed
			return response, true, &unknownOutcomeError{err}
		case t.unknownOutcomeErr != nil && !t.canRetryInAnyRegion && outcome == outcomeFinal && !t.resolvesUnknownOutcome(err):
			return response, true, &unknownOutcomeError{err}
		case errors.As(err, &problem) && errors.Is(err, ErrPinned):
			t.client.pinnedPrefixes.updateFromProblem(problem, t.keys...)
			if last && !t.redirectToHomeRegion(e, problem.Home) {
				return response, true, err
			}
		case errors.Is(err, ErrOlderBuild):
			if olderBuilds, t.lastErr = olderBuilds+1, cmp.Or(t.lastErr, err); olderBuilds == len(t.endpoints) && t.unknownOutcomeErr == nil {
				return response, true, err
			}
		case t.isErasure() && errors.Is(err, ErrNotFound), errors.Is(err, ErrIndexBuilding):
			regionalRefusal = err
		case errors.Is(err, ErrNoIndex):
			regionalRefusal = cmp.Or(regionalRefusal, err)
		case errors.Is(err, ErrEscrowUnavailable):
			regionalRefusal, t.lastErr = cmp.Or(regionalRefusal, err), err
		case outcome == outcomeFinal:
			return response, true, err
		case outcome == outcomeUnknown && !t.request.IsRead() && (at.region == "" || e.isMultiRegion()):
			return response, true, &unknownOutcomeError{err}
		case outcome == outcomeUnknown && !t.request.IsRead():
			t.restrictRetriesTo(at, err)
			return response, false, nil
		case t.staysWithBusyRegion(problem):
			t.lastErr = err // wait for this region: it still accepts others' writes, which the next region's check would miss
			return response, false, nil
		case !errors.Is(t.lastErr, ErrBehind): // never overwrite ErrBehind, which is the most useful error for the application
			t.lastErr = err
		}
		if regionalRefusal == nil && t.catchUp.hasFailed(endpoints[i+1:]) {
			return request.Response{}, true, t.behindError() // The session must not merge the vector of the refusal.
		}
	}
	if t.unknownOutcomeErr != nil && errors.Is(regionalRefusal, ErrEscrowUnavailable) { // keep retrying: an earlier attempt got no response, and may have taken the stock
		return response, false, nil
	}
	return response, regionalRefusal != nil, regionalRefusal
}

// updateReconnectDeadline starts Config.ReconnectTimeout if the retry of a write that may have happened could not connect
// to its only endpoint. Any other result of an attempt stops the timeout.
func (t *call) updateReconnectDeadline(begun time.Time, outcome attemptOutcome, err error) {
	_, noResponse := errors.AsType[*url.Error](err)
	if t.unknownOutcomeErr == nil || len(t.endpoints) > 1 || outcome != outcomeNoEffect || !noResponse {
		t.reconnectDeadline = time.Time{}
	} else if t.reconnectDeadline.IsZero() {
		t.reconnectDeadline = begun.Add(t.client.cfg.ReconnectTimeout)
	}
}

// behindError returns the error for a call whose session is behind.
func (t *call) behindError() error {
	if t.unknownOutcomeErr != nil {
		return &unknownOutcomeError{t.unknownOutcomeErr}
	}
	return t.catchUp.refusal
}

// staysWithBusyRegion reports whether p, which may be nil, is the 503 of a ready region to a conditional write.
func (t *call) staysWithBusyRegion(p *Problem) bool {
	conditional := !t.request.IsRead() && (t.hasConditionalLines || t.request.IfMatchETag != "" || t.request.IfNoneMatch != "")
	return conditional && p != nil && p.Status == http.StatusServiceUnavailable &&
		!slices.Contains([]string{"not-ready", "no-region-ready", "not-caught-up"}, p.Name())
}

// errIdempotencyKeyReused means that the idempotency key belongs to another request.
const errIdempotencyKeyReused = request.Reason("idempotency-key-reused")

// resolvesUnknownOutcome reports whether a retry's result, err, also holds for earlier attempts that got no response.
//
// Regions store some results under the idempotency key: commits, and refusals to claim or release a unique name. A
// delayed attempt gets the stored result. After any other refusal, a delayed attempt may still succeed.
func (t *call) resolvesUnknownOutcome(err error) bool {
	if !errors.As(err, new(*Problem)) || errors.Is(err, ErrNotAcknowledged) || errors.Is(err, errIdempotencyKeyReused) {
		return true
	}
	return strings.HasPrefix(t.request.Path, "/handle/") && (errors.Is(err, ErrTaken) || errors.Is(err, ErrNotFound))
}

// wrapBatchLineError turns the error of one write in a retried batch into ErrUnknown, if an earlier attempt may have
// committed the write. A 5xx does not rule that out: the region may have failed before checking the idempotency key.
func (t *call) wrapBatchLineError(err error) error {
	p, refused := errors.AsType[*Problem](err)
	if !refused || t.resolvesUnknownOutcome(err) || !t.attemptMayStillArrive && (t.unknownOutcomeErr == nil || p.Status < http.StatusInternalServerError) {
		return err
	}
	return &unknownOutcomeError{err}
}

// attempt sends the request to the endpoint e. A read times out after readTimeout, unless no other endpoint is left to
// try. After ErrBehind the last endpoint gets that timeout once too, so that its silence leaves time for the BehindPolicy.
func (t *call) attempt(ctx context.Context, e *endpoint, isLastEndpoint bool) (request.Response, attemptOutcome, error) {
	t.request.NoVectorWait = hasPassed(t.catchUp.deadline)
	if t.canRetryInAnyRegion {
		return t.attemptInAnyRegion(ctx, e)
	}
	if !t.request.IsRead() {
		return t.attemptWrite(ctx, e)
	}
	if !isLastEndpoint || t.passes == 1 && t.catchUp.refusal != nil {
		var done context.CancelFunc
		ctx, done = context.WithTimeout(ctx, readTimeout)
		defer done()
	}
	return t.client.attempt(ctx, e, t.request)
}

// maxRegionsPerAddress is how many regions are assumed to be behind one round-robin proxy.
const maxRegionsPerAddress = 3

// attemptWrite sends a write to the endpoint e, addressed to one specific region.
//
// A proxy may deliver the write to another region, which refuses it. attemptWrite then resends the write. After
// maxRegionsPerAddress refusals it addresses the region that responded last, unless the call requires a certain region.
func (t *call) attemptWrite(ctx context.Context, e *endpoint) (response request.Response, o attemptOutcome, err error) {
	t.request.Region = t.requiredRegion
	chosen := t.requiredRegion != "" || t.unknownOutcomeErr != nil
	if t.idempotentWrite != nil && !chosen && e.targetRegion(true) == "" {
		t.client.probe(ctx, e) // learn which region serves the endpoint, so that a retry can go to the same region
		if ctx.Err() != nil {
			return response, outcomeNoEffect, fmt.Errorf("%s does not respond: %w", e.address, ctx.Err())
		}
		if !e.isAvailable() && slices.ContainsFunc(t.endpoints, (*endpoint).isAvailable) {
			return response, outcomeNoEffect, fmt.Errorf("%s is not ready", e.address)
		}
	}
	for n := range 2 * maxRegionsPerAddress {
		if !chosen && n%maxRegionsPerAddress == 0 {
			t.request.Region = e.targetRegion(t.idempotentWrite != nil)
		}
		if response, o, err = t.client.attempt(ctx, e, t.request); !errors.Is(err, errWrongRegion) {
			break
		}
	}
	return response, o, err
}

// restrictRetriesTo records that the write may have taken effect at dest. Only that region knows the idempotency key,
// so all retries go there, unless canRetryInAnyRegion is set.
func (t *call) restrictRetriesTo(dest destination, cause error) {
	t.unknownOutcomeErr = cmp.Or(t.unknownOutcomeErr, cause)
	if !t.canRetryInAnyRegion {
		t.endpoints, t.requiredRegion = []*endpoint{dest.endpoint}, dest.region
	}
}

// redirectToHomeRegion directs retries away from the endpoint e, to the region home that stores the key. It returns
// false if no other endpoint can be in that region.
func (t *call) redirectToHomeRegion(e *endpoint, home string) bool {
	there := slices.DeleteFunc(t.client.orderedEndpoints(), func(o *endpoint) bool {
		place := o.hostingRegion()
		return o == e || place != home && place != "" // keep endpoints whose region is unknown
	})
	if len(there) > 0 {
		t.endpoints = there
	}
	return len(there) > 0
}

// timeoutError returns the error for a call whose context has ended.
func (t *call) timeoutError(cause error) error {
	switch {
	case t.unknownOutcomeErr != nil:
		return &unknownOutcomeError{t.unknownOutcomeErr}
	case t.lastErr != nil:
		return fmt.Errorf("%w: %w", cause, t.lastErr)
	}
	return cause
}
