package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/service"
)

// problemType is an RFC 9457 problem type. Its name is stable, and clients may depend on it. docs/problems.md lists all
// types.
type problemType struct {
	status      int
	name, title string
}

var (
	problemMalformed               = problemType{400, "malformed", "The request is malformed"}
	problemBadKey                  = problemType{400, "bad-key", "The key is invalid"}
	problemUnauthorized            = problemType{401, "unauthorized", "The request has no valid credentials"}
	problemForbidden               = problemType{403, "forbidden", "The role does not permit the request"}
	problemCrossOrigin             = problemType{403, "cross-origin", "The request comes from another site"}
	problemNoRoute                 = problemType{404, "no-route", "There is no such route"}
	problemRecordNotFound          = problemType{404, "absent", "Nothing is stored under this key"}
	problemNoIndex                 = problemType{404, "no-index", "There is no such index"}
	problemWrongMethod             = problemType{405, "wrong-method", "The route has no such method"}
	problemHandleTaken             = problemType{409, "taken", "The handle is already claimed"}
	problemKeyBeingErased          = problemType{409, "erased", "The key is being erased"}
	problemSoldOut                 = problemType{409, "sold-out", "Too few units are left"}
	problemOutdatedEdit            = problemType{409, "outdated", "The text has changed too much since that version"}
	problemLogTrimmed              = problemType{410, "trimmed", "The log entries are no longer retained"}
	problemRequestTimeout          = problemType{408, "too-slow", "The request did not arrive in time"}
	problemWrongRegion             = problemType{412, "other-region", "The request is for another region"}
	problemRecordGone              = problemType{412, "gone", "The record does not exist"}
	problemStockHasSales           = problemType{409, "has-sales", "The stock has sales"}
	problemRecordExists            = problemType{412, "exists", "The record exists already"}
	problemRecordChanged           = problemType{412, "changed", "The record has changed"}
	problemTooLarge                = problemType{413, "too-large", "The request is too large"}
	problemContentType             = problemType{415, "wrong-type", "The content type is not JSON"}
	problemBadEncoding             = problemType{415, "wrong-encoding", "The body is compressed in a way that is not supported"}
	problemNotHandleOwner          = problemType{421, "not-owner", "This region does not own the handle"}
	problemWrongStockReleaseRegion = problemType{421, "not-owner", "Another region releases stock"}
	problemPinnedElsewhere         = problemType{421, "pinned", "The key is pinned to another region"}
	problemUnprocessable           = problemType{422, "impossible", "The request is well-formed but invalid"}
	problemCounterOverflow         = problemType{422, "overflow", "The counter would overflow"}
	problemIdempotencyKeyReused    = problemType{422, "idempotency-key-reused", "The idempotency key belongs to another request"}
	problemRejectedByDatabase      = problemType{422, "rejected", "The database refused the write"}
	problemHeadersTooLarge         = problemType{431, "head-too-large", "The request line and headers are too large"}
	problemInternal                = problemType{500, "internal", "The region had an internal error"}
	problemBusy                    = problemType{503, "busy", "Too many concurrent requests"}
	problemUnavailable             = problemType{503, "unavailable", "The region's database is not available"}
	problemOverloaded              = problemType{503, "unavailable", "The region is overloaded"}
	problemNotLeader               = problemType{503, "unavailable", "The region is not the leader for any handle"}
	problemNotReady                = problemType{503, "not-ready", "The region is not ready"}
	problemNotYetWritable          = problemType{503, "unavailable", "The region cannot accept this write yet"} // Avoid the type "not-ready", on which routers fail over to another region.
	problemNotCaughtUp             = problemType{503, "not-caught-up", "The region has not applied what the client has seen"}
	problemOwnerUnavailable        = problemType{503, "owner-away", "The region that owns the handle is unavailable"}
	problemHandleReserved          = problemType{503, "reserved", "The handle is reserved for a batch of an unavailable region"}
	problemEscrowUnavailable       = problemType{503, "rights-away", "The remaining units are frozen or in another region's escrow"}
	problemIndexBuilding           = problemType{503, "index-building", "The index is being built"}
	problemUnknownOutcome          = problemType{504, "unknown-outcome", "The outcome is unknown"}
	problemNotAcknowledged         = problemType{504, "not-acknowledged", "The write was not acknowledged in time"}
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
	ownerRegion, currentClaimant string
	blockingRegion               string             // region that has reserved the requested name, or that holds the remaining stock
	stockLevel                   *region.StockLevel // remaining stock, reported when a purchase fails
	batchLineNumber              int                // rejected line of an atomic batch, counted from 1
	batchLineOrErasureID         string
	pinnedPrefix, homeRegion     string   // for a key pinned to another region: the pinned prefix, and that region
	currentText                  *string  // current text, reported when an edit's base version is too old
	currentValue                 string   // JSON of a record that If-Match has found changed
	indexStatus                  []byte   // JSON of the progress of an index that is being built
	unreachableRegions           []string // regions whose entries or acknowledgements cannot arrive at present
	currentETag                  region.ETag
}

func (p *problem) Error() string { return p.detail }

// asProblem maps err to an error response. An unrecognized error during a write is reported as an unknown outcome.
func (c *httpCall) asProblem(err error) *problem {
	p := c.problemForError(err)
	if e, ok := errors.AsType[*region.UnreachableError](err); ok {
		p.unreachableRegions = e.Regions
	}
	return p
}

func (c *httpCall) problemForError(err error) *problem {
	if p, ok := errors.AsType[*problem](err); ok {
		return p
	}
	if p := cmp.Or(c.problemForServiceError(err), problemForHandleError(err), problemForEditError(err), problemForStockError(err), problemForConditionError(err)); p != nil {
		return p
	}
	switch {
	case errors.Is(err, service.ErrRolledBack):
		return problemNotReady.withDetail("The region's database was rolled back during the request: try another region, or this one later.")
	case errors.Is(err, service.ErrMayBeLost):
		return problemUnknownOutcome.withDetail("The region's database was rolled back, and may lack the write: read the key later.")
	case errors.Is(err, service.ErrNotAcknowledged) && c.request.Ack == service.AckAll:
		return problemNotAcknowledged.withDetail("The write took effect here, but not every peer has stored it in time: read the key later.")
	case errors.Is(err, service.ErrNotAcknowledged):
		return problemNotAcknowledged.withDetail("The write took effect here, but no peer has stored it in time: read the key later.")
	case errors.Is(err, service.ErrReadTooLarge):
		return problemTooLarge.withDetail("Read fewer records at once: the response would have more than %d bytes.", service.MaxReadBytes)
	case errors.Is(err, region.ErrPeerAckOnPinnedKey):
		return problemUnprocessable.withDetail("Leave out X-Ack: no other region may store this key.")
	case errors.Is(err, handles.ErrNotAcknowledged):
		return problemNotAcknowledged.withDetail("Too few peers have stored the write in time, and it may have taken effect: read the key, or repeat the request, later.")
	case errors.Is(err, region.ErrUnknownOutcome):
		return problemUnknownOutcome.withDetail("The write may have taken effect: read the key, or repeat the request if it is safe to repeat.")
	case errors.Is(err, handles.ErrOwnerUnavailable):
		return problemOwnerUnavailable.withDetail("Nothing was written: try again later, or read the local copy with ?consistency=eventual.")
	case errors.Is(err, handles.ErrNotOwner):
		return problemNotHandleOwner.withDetail("Send the request to the handle's owner, %s, or check that all regions have the same topology.yaml.", c.api.Handles.Owner(c.key))
	case errors.Is(err, region.ErrOverloaded):
		return problemOverloaded.withDetail("Nothing was written: too many writes are waiting for the database. Try again in a second, here or in another region.")
	case errors.Is(err, region.ErrUnavailable) && c.api.writes.batchesEnded.Load():
		return errShuttingDown()
	case errors.Is(err, region.ErrUnavailable), errors.Is(err, region.ErrFenced):
		return problemUnavailable.withDetail("Nothing was written: try again in a second, here or in another region.")
	case errors.Is(err, region.ErrBatchTooLarge):
		return problemTooLarge.withDetail("Nothing was written: keys and values of an atomic batch may take about %d KiB. Send fewer lines, or smaller values.", region.MaxEntryBytes>>10-12)
	case errors.Is(err, region.ErrErased):
		return problemKeyBeingErased.withDetail("Nothing was written: this key or claimant is being erased. Writes are accepted again when every region has deleted it.")
	case errors.Is(err, region.ErrOverflow):
		return problemCounterOverflow.withDetail("This region has added, or taken away, 2^60 in total, or 2^53 of a stock, and can do no more: use another key.")
	case errors.Is(err, region.ErrIdempotencyKeyReused):
		return problemIdempotencyKeyReused.withDetail("Use a new Idempotency-Key for each request, and the same one only to repeat it unchanged.")
	case errors.Is(err, region.ErrRejected):
		return problemRejectedByDatabase.withDetail("The database rejects this write: change the key or the value.")
	}
	return c.unexpectedProblem(err)
}

var problemTypesByCode = [...]problemType{
	contract.Malformed: problemMalformed, contract.BadKey: problemBadKey, contract.Unprocessable: problemUnprocessable,
	contract.TooLarge: problemTooLarge, contract.NoIndex: problemNoIndex, contract.Forbidden: problemForbidden,
}

// problemForServiceError maps the error types of the contract and the service to error responses. It returns nil for others.
func (c *httpCall) problemForServiceError(err error) (p *problem) {
	if e, ok := errors.AsType[*contract.Error](err); ok {
		p = &problem{problemType: problemTypesByCode[e.Code], detail: e.Detail}
	} else if e, ok := errors.AsType[*service.NotReadyError](err); ok {
		p = problemNotReady.withDetail("Try another region, or this one later: %s.", e.Reason)
	} else if e, ok := errors.AsType[*service.BehindError](err); ok {
		if e.UnknownRegion != "" {
			return badVectorProblem(fmt.Errorf("there is no region %.32q", e.UnknownRegion))
		}
		c.setResponseVector(e.Applied)
		p = problemNotCaughtUp.withDetail("Try again, wait longer with Prefer: wait=30, or ask another region: this one has applied %s.", c.responseVector.headerValue)
	} else if e, ok := errors.AsType[*service.SetBlockedError](err); ok {
		p = problemNotYetWritable.withDetail("Nothing was set: region %s is unavailable, has writes that have not arrived here, or is setting values too. Try again, or wait longer with Prefer: wait.", e.Peer)
		p.blockingRegion = e.Peer
	} else if e, ok := errors.AsType[*region.PinnedError](err); ok {
		p = problemPinnedElsewhere.withDetail("Send the request to %s, to which keys with the prefix %s are pinned.", e.Home, e.Prefix)
		p.pinnedPrefix, p.homeRegion = e.Prefix, e.Home
	}
	return p
}

func (c *httpCall) unexpectedProblem(err error) *problem {
	interrupted := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
	if !interrupted {
		c.api.cfg.Logger.Error("request", c.trace.IDAttr(), c.routeLogAttr(), "err", err)
	}
	switch {
	case c.route.Kind >= contract.Batch:
		return problemUnknownOutcome.withDetail("The write may have taken effect: read the key, or repeat the request if it is safe to repeat.")
	case interrupted:
		return problemUnavailable.withDetail("The request took too long: try again in a second, here or in another region.")
	default:
		return problemInternal.withDetail("Try again, and check the region's log if the error persists.")
	}
}

// respondError sends the error response for err.
func (c *httpCall) respondError(err error) {
	if c.streaming {
		c.streaming = false
		c.req.Response.Header.Del("X-Accel-Buffering")
		c.req.Response.Header.Del("X-Pinned-To")
	}
	c.req.Response.Header.Del("ETag")
	c.req.Response.Header.Del("X-Changed")
	p := c.asProblem(err)
	c.problemTypeName = p.name
	c.api.metrics.errorResponses.WithLabelValues(p.name).Inc()
	c.responseBody = c.appendProblem(append(c.responseBody[:0], '{'), p)
	switch {
	case p.currentText != nil:
		c.responseBody = c.appendVersionVector(c.responseBody, region.Text)
	case c.responseVector != nil:
		c.responseBody = c.appendVersionVector(c.responseBody, 0)
	}
	c.responseBody = append(c.responseBody, '}')
	if p.status == http.StatusServiceUnavailable {
		c.req.Response.Header.Set("Retry-After", "1")
	}
	if p.name == problemUnavailable.name {
		c.setStaleHeader()
	}
	c.send(p.status, contentProblem)
	httpserver.LingerIfBodyUnread(c.req)
}

// appendProblem appends the JSON members of the error response p, without the enclosing braces.
func (c *httpCall) appendProblem(b []byte, p *problem) []byte {
	b = strconv.AppendInt(append(b, `"status":`...), int64(p.status), 10)
	b = append(append(append(b, `,"type":"/problems/`...), p.name...), `","title":`...)
	b = appendJSONString(b, p.title)
	b = appendJSONString(append(b, `,"detail":`...), p.detail)
	for _, m := range [...]struct{ name, value string }{
		{"owner", p.ownerRegion}, {"claimant", p.currentClaimant}, {"region", p.blockingRegion}, {"home", p.homeRegion}, {"prefix", p.pinnedPrefix}, {"id", p.batchLineOrErasureID},
	} {
		if m.value != "" {
			b = appendJSONString(append(append(append(b, `,"`...), m.name...), `":`...), m.value)
		}
	}
	if p.unreachableRegions != nil {
		names, _ := json.Marshal(p.unreachableRegions) // Strings always encode.
		b = append(append(b, `,"unreachable":`...), names...)
	}
	if p.stockLevel != nil {
		b = appendStockLevel(b, *p.stockLevel)
	}
	if p.indexStatus != nil {
		b = append(append(b, `,"index":`...), p.indexStatus...)
	}
	if p.batchLineNumber > 0 {
		b = strconv.AppendInt(append(b, `,"line":`...), int64(p.batchLineNumber), 10)
	}
	if p.currentText != nil {
		b = appendJSONString(append(b, `,"text":`...), *p.currentText)
	}
	if p.currentValue != "" && c.currentValueBytes < maxCurrentValueBytes {
		c.currentValueBytes += len(p.currentValue)
		b = append(append(b, `,"value":`...), p.currentValue...)
	}
	return appendETag(b, p.currentETag)
}
