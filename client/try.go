package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

// try is a request that is sent to one endpoint after the other.
//
// Regions do not know each other's idempotency keys. So a write that may be repeated names the one region that is to make it, and
// another only after an answer that it had no effect. A batch with a claim needs no such key (claims.go).
type try struct {
	client    *Client
	request   request.Request
	keys      []string    // that may be pinned
	anywhere  bool        // it is a write that may be sent to several regions: it happens once, or does no harm twice
	endpoints []*endpoint // in the order to ask them
	last      error       // why no endpoint has served the request; ErrBehind takes precedence
	write     *write      // if the application has named it, and so may repeat it
	unknown   error       // why the write may have happened; nil if it has not
	region    string      // the only one that may make the write; "" while any may, or if no answer tells
	pending   bool        // an attempt, also of an earlier call with the same name, got no response and may still arrive

	retryAfter time.Duration // the shortest that an endpoint asked for in the last round; 0 if one asked for none
	patience   time.Duration // of an attempt that may be repeated anywhere
}

// round asks each endpoint once, and reports whether the answer is final.
func (t *try) round(ctx context.Context) (answer request.Answer, final bool, err error) {
	older := 0        // endpoints whose build does not know the request
	var lacking error // of a region that has not what another one may have: an erasure, or the rights to a stock
	for i, e := range t.endpoints {
		if ctx.Err() != nil {
			return answer, false, nil
		}
		last, told := i == len(t.endpoints)-1, (*Problem)(nil)
		answer, outcome, err := t.ask(ctx, e, last)
		if i == 0 || answer.RetryAfter < t.retryAfter {
			t.retryAfter = answer.RetryAfter
		}
		at := place{e, cmp.Or(answer.Region, t.request.Region)}
		t.pending = t.pending || outcome == uncertain
		if t.write != nil && (outcome == uncertain || err == nil || errors.Is(err, ErrNotAcknowledged)) {
			t.write.at, t.write.pending = at, t.pending
		}
		switch {
		case t.anywhere && outcome == uncertain: // on to the next one
		case t.unknown != nil && (errors.Is(err, ErrUnauthorized) || errors.Is(err, ErrForbidden)): // of this attempt only
			return answer, true, &unknownError{opaque(err)}
		case !t.anywhere && errors.As(err, new(routersRepeat)): // the router's own first attempt got no response
			return answer, true, &unknownError{err}
		case t.unknown != nil && !t.anywhere && outcome == answered && !t.settles(err):
			return answer, true, &unknownError{err}
		case errors.As(err, &told) && errors.Is(err, ErrPinned):
			t.client.pins.learn(told, t.keys...)
			if last && !t.goHome(e, told.Home) {
				return answer, true, err
			}
		case errors.Is(err, ErrOlderBuild):
			if older, t.last = older+1, cmp.Or(t.last, err); older == len(t.endpoints) && t.unknown == nil {
				return answer, true, err
			}
		case t.erases() && errors.Is(err, ErrNotFound):
			lacking = err
		case errors.Is(err, ErrRightsAway):
			lacking, t.last = cmp.Or(lacking, err), err
		case outcome == answered:
			return answer, true, err
		case outcome == uncertain && !t.request.Reads() && (at.region == "" || e.isShared()):
			return answer, true, &unknownError{err}
		case outcome == uncertain && !t.request.Reads():
			t.stay(at, err)
			return answer, false, nil
		case !errors.Is(t.last, ErrBehind): // which the application can do something about
			t.last = err
		}
	}
	if t.unknown != nil && errors.Is(lacking, ErrRightsAway) { // the earlier attempt may still get them
		return answer, false, nil
	}
	return answer, lacking != nil, lacking
}

// keyReused says that the idempotency key belongs to another request.
const keyReused = request.Reason("idempotency-key-reused")

// settles reports whether the response to a repeat, whose error is err, also gives the outcome of the earlier attempts. It does
// only if the region has stored something under the idempotency key, which an attempt that arrives later will find. A region stores
// each write that it has made, and the refusal of a single claim or release. After any other refusal, a late attempt may succeed.
func (t *try) settles(err error) bool {
	if !errors.As(err, new(*Problem)) || errors.Is(err, ErrNotAcknowledged) || errors.Is(err, keyReused) {
		return true
	}
	return strings.HasPrefix(t.request.Path, "/handle/") && (errors.Is(err, ErrTaken) || errors.Is(err, ErrNotFound))
}

// lineError returns the error for the caller of a line of a batch that the region has answered with err. After an earlier call
// that got its response, only a 5xx leaves doubt: the region may then not have looked up the line's idempotency key.
func (t *try) lineError(err error) error {
	p, refused := errors.AsType[*Problem](err)
	if !refused || t.settles(err) || !t.pending && (t.unknown == nil || p.Status < http.StatusInternalServerError) {
		return err
	}
	return &unknownError{err}
}

// ask asks one endpoint. A read waits for readPatience only, unless it is the last one.
func (t *try) ask(ctx context.Context, e *endpoint, last bool) (request.Answer, outcome, error) {
	if t.anywhere {
		return t.askToClaim(ctx, e)
	}
	if !t.request.Reads() {
		return t.askToWrite(ctx, e)
	}
	if !last {
		var done context.CancelFunc
		ctx, done = context.WithTimeout(ctx, readPatience)
		defer done()
	}
	return t.client.attempt(ctx, e, t.request)
}

// turns is how many regions may answer at one address by turns.
const turns = 3

// askToWrite names the region that last answered at e, unless the write is for a certain one. If others answer now, it names the
// latest of them once they have all had their turn.
func (t *try) askToWrite(ctx context.Context, e *endpoint) (answer request.Answer, o outcome, err error) {
	t.request.Region = t.region
	chosen := t.region != "" || t.unknown != nil
	if t.write != nil && !chosen && e.expected(true) == "" {
		t.client.probe(ctx, e) // which tells the region: the write may get no answer
		if ctx.Err() != nil {
			return answer, refused, fmt.Errorf("%s does not answer: %w", e.address, ctx.Err())
		}
	}
	for n := range 2 * turns {
		if !chosen && n%turns == 0 {
			t.request.Region = e.expected(t.write != nil)
		}
		if answer, o, err = t.client.attempt(ctx, e, t.request); !errors.Is(err, otherRegion) {
			break
		}
	}
	return answer, o, err
}

// stay sends all repeats of a write that may have happened to the region that knows its name, unless any region can tell.
func (t *try) stay(at place, why error) {
	if t.unknown == nil {
		t.unknown = why
	}
	if !t.anywhere {
		t.endpoints, t.region = []*endpoint{at.endpoint}, at.region
	}
}

// goHome sends all repeats to the home of the key, which is not e. It returns false if the client has no address there.
func (t *try) goHome(e *endpoint, home string) bool {
	there := slices.DeleteFunc(t.client.order(), func(o *endpoint) bool {
		place := o.place()
		return o == e || place != home && place != "" // one that has not answered yet may be there
	})
	if len(there) > 0 {
		t.endpoints = there
	}
	return len(there) > 0
}

// timeout is the error of a call whose context has ended.
func (t *try) timeout(why error) error {
	switch {
	case t.unknown != nil:
		return &unknownError{t.unknown}
	case t.last != nil:
		return fmt.Errorf("%w: %w", why, t.last)
	}
	return why
}
