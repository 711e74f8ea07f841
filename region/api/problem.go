package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/handles"
)

// problemType is an RFC 9457 problem type. Its name is stable, and clients may depend on it. docs/problems.md lists all
// types.
type problemType struct {
	status      int
	name, title string
}

var (
	problemMalformed         = problemType{400, "malformed", "The request is malformed"}
	problemBadKey            = problemType{400, "bad-key", "The key is invalid"}
	problemUnauthorized      = problemType{401, "unauthorized", "The request has no valid credentials"}
	problemForbidden         = problemType{403, "forbidden", "The role does not permit the request"}
	problemCrossOrigin       = problemType{403, "cross-origin", "The request comes from another site"}
	problemNoRoute           = problemType{404, "no-route", "There is no such route"}
	problemAbsent            = problemType{404, "absent", "Nothing is stored under this key"}
	problemWrongMethod       = problemType{405, "wrong-method", "The route has no such method"}
	problemHandleTaken       = problemType{409, "taken", "The handle is already claimed"}
	problemErased            = problemType{409, "erased", "The key is being erased"}
	problemSoldOut           = problemType{409, "sold-out", "Too few units are left"}
	problemOutdatedEdit      = problemType{409, "outdated", "The text has changed too much since that version"}
	problemLogTrimmed        = problemType{410, "trimmed", "The log entries are no longer retained"}
	problemTooSlow           = problemType{408, "too-slow", "The request did not arrive in time"}
	problemOtherRegion       = problemType{412, "other-region", "The request is for another region"}
	problemRecordGone        = problemType{412, "gone", "The record does not exist"}
	problemTooLarge          = problemType{413, "too-large", "The request is too large"}
	problemContentType       = problemType{415, "wrong-type", "The content type is not JSON"}
	problemBadEncoding       = problemType{415, "wrong-encoding", "The body is compressed in a way that is not supported"}
	problemNotOwner          = problemType{421, "not-owner", "This region does not own the handle"}
	problemNotReleaser       = problemType{421, "not-owner", "Another region releases stock"}
	problemPinned            = problemType{421, "pinned", "The key is pinned to another region"}
	problemInvalid           = problemType{422, "impossible", "The request is well-formed but invalid"}
	problemOverflow          = problemType{422, "overflow", "The counter would overflow"}
	problemKeyReused         = problemType{422, "idempotency-key-reused", "The idempotency key belongs to another request"}
	problemRejected          = problemType{422, "rejected", "The database refused the write"}
	problemHeadTooLarge      = problemType{431, "head-too-large", "The request line and headers are too large"}
	problemInternal          = problemType{500, "internal", "The region had an internal error"}
	problemBusy              = problemType{503, "busy", "Too many concurrent requests"}
	problemUnavailable       = problemType{503, "unavailable", "The region's database is not available"}
	problemNotLeader         = problemType{503, "unavailable", "The region is not the leader for any handle"}
	problemNotReady          = problemType{503, "not-ready", "The region is not ready"}
	problemNotYetWritable    = problemType{503, "unavailable", "The region cannot accept this write yet"} // Not of type "not-ready", which would make routers fail over.
	problemNotCaughtUp       = problemType{503, "not-caught-up", "The region has not applied what the client has seen"}
	problemOwnerUnavailable  = problemType{503, "owner-away", "The region that owns the handle is unavailable"}
	problemHandleReserved    = problemType{503, "reserved", "The handle is reserved for a batch of an unavailable region"}
	problemEscrowUnavailable = problemType{503, "rights-away", "The remaining units are frozen or in another region's escrow"}
	problemUnknownOutcome    = problemType{504, "unknown-outcome", "The outcome is unknown"}
	problemNotAcknowledged   = problemType{504, "not-acknowledged", "The write was not acknowledged in time"}
)

// withDetail returns a problem of this type. The detail should be a sentence that says what the client can do.
func (k problemType) withDetail(format string, args ...any) *problem {
	return &problem{problemType: k, detail: fmt.Sprintf(format, args...)}
}

// problem is an RFC 9457 error response.
type problem struct {
	problemType
	detail string
	// For an error about a handle (unique name): the region that serves the name, and the user who holds it.
	owner, claimant string
	region          string             // region that has reserved the requested name, or that holds the remaining stock
	level           *region.StockLevel // remaining stock, reported when a purchase fails
	line            int                // rejected line of an atomic batch, counted from 1
	id              string
	prefix, home    string  // for a key pinned to another region: the pinned prefix, and that region
	text            *string // current text, reported when an edit's base version is too old
}

func (p *problem) Error() string { return p.detail }

// asProblem maps err to an error response. An unrecognized error during a write is reported as an unknown outcome.
func (c *call) asProblem(err error) *problem {
	if p := (*problem)(nil); errors.As(err, &p) {
		return p
	}
	if p := cmp.Or(handleProblem(err), editProblem(err), pinProblem(err), stockProblem(err)); p != nil {
		return p
	}
	switch {
	case errors.Is(err, handles.ErrNotAcknowledged):
		return problemNotAcknowledged.withDetail("Too few peers have stored the write in time, and it may have taken effect: read the key, or repeat the request, later.")
	case errors.Is(err, region.ErrUnknownOutcome):
		return problemUnknownOutcome.withDetail("The write may have taken effect: read the key, or repeat the request if it is safe to repeat.")
	case errors.Is(err, handles.ErrOwnerUnavailable):
		return problemOwnerUnavailable.withDetail("Nothing was written: try again later, or read the local copy with ?consistency=eventual.")
	case errors.Is(err, handles.ErrNotOwner):
		return problemNotOwner.withDetail("Send the request to the handle's owner, %s, or check that all regions have the same topology.yaml.", c.api.Handles.Owner(c.key))
	case errors.Is(err, region.ErrUnavailable), errors.Is(err, region.ErrFenced):
		return problemUnavailable.withDetail("Nothing was written: try again in a second, here or in another region.")
	case errors.Is(err, region.ErrLargeBatch):
		return problemTooLarge.withDetail("Nothing was written: keys and values of an atomic batch may take about %d KiB. Send fewer lines, or smaller values.", region.MaxEntryBytes>>10-12)
	case errors.Is(err, region.ErrNotFound):
		return problemRecordGone.withDetail("Nothing was written: the record was deleted, has expired, or has not reached this region. Leave out If-Match to write a new one.")
	case errors.Is(err, region.ErrErased):
		return problemErased.withDetail("Nothing was written: this key or claimant is being erased. Writes are accepted again when every region has deleted it.")
	case errors.Is(err, region.ErrOverflow):
		return problemOverflow.withDetail("This region has added, or taken away, 2^60 in total, or 2^53 of a stock, and can do no more: use another key.")
	case errors.Is(err, region.ErrIdempotencyKeyReused):
		return problemKeyReused.withDetail("Use a new Idempotency-Key for each request, and the same one only to repeat it unchanged.")
	case errors.Is(err, region.ErrRejected):
		return problemRejected.withDetail("The database rejects this write: change the key or the value.")
	}
	return c.unexpectedProblem(err)
}

func (c *call) unexpectedProblem(err error) *problem {
	interrupted := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
	if !interrupted {
		c.api.cfg.Logger.Error("request", c.trace.Attr(), c.routeAttr(), "err", err)
	}
	switch {
	case c.op != nil && c.op.kind >= kindBatch:
		return problemUnknownOutcome.withDetail("The write may have taken effect: read the key, or repeat the request if it is safe to repeat.")
	case interrupted:
		return problemUnavailable.withDetail("The request took too long: try again in a second, here or in another region.")
	default:
		return problemInternal.withDetail("Try again, and check the region's log if the error persists.")
	}
}

// fail sends the error response for err. That response replaces a streamed response that has not started yet.
func (c *call) fail(err error) {
	if c.streaming {
		c.streaming = false
		c.req.Response.Header.Del("X-Accel-Buffering")
		c.req.Response.Header.Del("X-Pinned-To")
	}
	p := c.asProblem(err)
	c.problem = p.name
	c.api.metrics.problems.WithLabelValues(p.name).Inc()
	c.out = c.appendProblem(append(c.out[:0], '{'), p)
	switch {
	case p.text != nil:
		c.out = c.appendExactVersion(c.out)
	case c.version != nil:
		c.out = c.appendVersion(c.out)
	}
	c.out = append(c.out, '}')
	if p.status == http.StatusServiceUnavailable {
		c.req.Response.Header.Set("Retry-After", "1")
	}
	c.send(p.status, contentProblem)
	httpserver.MarkRefused(c.req)
}

// appendProblem appends the JSON members of the error response p, without the enclosing braces.
func (c *call) appendProblem(b []byte, p *problem) []byte {
	b = strconv.AppendInt(append(b, `"status":`...), int64(p.status), 10)
	b = append(append(append(b, `,"type":"/problems/`...), p.name...), `","title":`...)
	b = appendString(b, p.title)
	b = appendString(append(b, `,"detail":`...), p.detail)
	for _, m := range [...]struct{ name, value string }{
		{"owner", p.owner}, {"claimant", p.claimant}, {"region", p.region}, {"home", p.home}, {"prefix", p.prefix}, {"id", p.id},
	} {
		if m.value != "" {
			b = appendString(append(append(append(b, `,"`...), m.name...), `":`...), m.value)
		}
	}
	if p.level != nil {
		b = appendLevel(b, *p.level)
	}
	if p.line > 0 {
		b = strconv.AppendInt(append(b, `,"line":`...), int64(p.line), 10)
	}
	if p.text != nil {
		b = appendString(append(b, `,"text":`...), *p.text)
	}
	return b
}
