package api

import (
	"bytes"
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/handles"
)

func (c *httpCall) getHandle(query url.Values) error {
	switch strings.ToLower(query.Get("consistency")) {
	case "eventual":
		return c.request.View(c.ctx, func() error {
			return c.request.WithHandleName(c.ctx, c.key, false, func(name string) error {
				c.key = name
				held, err := c.api.Handles.ReadLocal(c.ctx, name)
				return c.respondWithHandleResult(&region.Write{}, held, err)
			})
		})
	case "", "strong":
		return c.serveInOwnerRegion(region.Write{})
	default:
		return problemMalformed.withDetail("Use ?consistency=strong, the default, or ?consistency=eventual.")
	}
}

func (c *httpCall) putHandle() error {
	w, err := c.route.Operation.ParseBody(&c.compactBody, c.body)
	if err != nil {
		return err
	}
	return c.serveInOwnerRegion(w)
}

func (c *httpCall) deleteHandle(query url.Values) error {
	if !query.Has("claimant") {
		return problemMalformed.withDetail("Name the claimant that releases the handle: DELETE /handle/{name}?claimant=….")
	}
	claimant := query.Get("claimant")
	if !contract.IsValidName(claimant) {
		return problemUnprocessable.withDetail("Send ?claimant= as 1 to %d bytes of UTF-8 without control characters.", contract.MaxNameBytes)
	}
	return c.serveInOwnerRegion(region.Write{Op: region.ReleaseHandle, Value: claimant})
}

// serveInOwnerRegion commits w, or reads the handle (unique name) if w is zero, if this region owns it. Otherwise it
// forwards the request to the owning region. A request is forwarded a second time only if its sender asked for a relay.
func (c *httpCall) serveInOwnerRegion(w region.Write) error {
	forwarded := c.isForwarded()
	isRelay := forwarded && c.req.Request.Header.Peek(handles.ForwardOnwardHeader) != nil
	return c.request.WithHandleName(c.ctx, c.key, !forwarded, func(name string) error {
		if name != c.key {
			c.respellHandle(name)
		}
		if (!forwarded || isRelay) && !c.api.Handles.Owns(name) {
			return c.forwardToOwner(isRelay)
		}
		w.Key, w.Idempotency = name, c.options.idempotency
		result, err := c.request.OwnedHandle(c.ctx, w)
		if at := result.Position; forwarded && at.Seq > 0 {
			c.req.Response.Header.Set(handles.PositionHeader, at.Vector().String())
		}
		return c.respondWithHandleResult(&w, result, err)
	})
}

// respellHandle replaces the name in the request.
func (c *httpCall) respellHandle(name string) {
	_, query, asks := strings.Cut(c.uri, "?")
	c.key, c.uri = name, "/handle/"+url.PathEscape(name)
	if asks {
		c.uri += "?" + query
	}
	c.setIdempotencyHash()
}

func (c *httpCall) forwardToOwner(isRelay bool) error {
	reply, err := c.api.Handles.Forward(c.ctx, c.forwardedRequest(isRelay), c.key, c.request.MaxWait())
	if err != nil {
		return err
	}
	passed := []string{"Content-Type", "X-Version-Vector", "Idempotency-Replayed", "Retry-After"}
	if isRelay {
		passed = append(passed, handles.PositionHeader)
	}
	c.relayReply(reply, passed...)
	return nil
}

// forwardedRequest returns a copy of the request to send to another region.
func (c *httpCall) forwardedRequest(isRelay bool) handles.ForwardedRequest {
	return handles.ForwardedRequest{Method: c.method(), URI: c.uri, Header: c.forwardedHeaders(), Body: bytes.Clone(c.body), AlreadyForwarded: isRelay}
}

func (c *httpCall) forwardedHeaders() http.Header {
	header := http.Header{}
	for _, name := range handles.ForwardedHeaders() {
		for _, value := range c.req.Request.Header.PeekAll(name) {
			header.Add(name, string(value))
		}
	}
	return header
}

// relayReply responds with the status, the body and the named headers of another region's reply.
func (c *httpCall) relayReply(reply handles.OwnerResponse, headers ...string) {
	c.req.SetStatusCode(reply.Status)
	for _, name := range headers {
		if values := reply.Header[name]; values != nil {
			c.req.Response.Header.Set(name, values[0])
		}
	}
	c.req.Response.SetBodyRaw(reply.Body)
}

// respondWithHandleResult responds with the result of reading, claiming or releasing a handle (unique name).
func (c *httpCall) respondWithHandleResult(w *region.Write, r region.Result, err error) error {
	if r.Vector != nil {
		c.setCommitHeaders(r.Vector, r.Replayed)
	}
	if err := cmp.Or(err, c.problemForHandleOutcome(c.key, r, w)); err != nil {
		return err
	}
	c.responseBody = c.appendHandle(append(c.responseBody[:0], '{'), c.key, r.Value)
	return c.finishJSONResponse(successStatus(r.Outcome), region.Handle)
}

// appendHandle appends the JSON members "name", "claimant" and "owner", without a leading comma.
func (c *httpCall) appendHandle(b []byte, name, claimant string) []byte {
	if b = append(appendJSONString(append(b, `"name":`...), name), `,"claimant":`...); claimant == "" {
		b = append(b, "null"...)
	} else {
		b = appendJSONString(b, claimant)
	}
	return appendJSONString(append(b, `,"owner":`...), c.api.Handles.Owner(name))
}

func successStatus(outcome region.Outcome) int {
	if outcome == region.HandleClaimed {
		return http.StatusCreated
	}
	return http.StatusOK
}

// problemForHandleOutcome returns a 409 error if the unique name is taken, a 404 if it is unclaimed, and otherwise nil.
func (c *httpCall) problemForHandleOutcome(name string, r region.Result, w *region.Write) error {
	switch r.Outcome {
	case region.HandleTaken:
		p := problemHandleTaken.withDetail("Choose another handle, or let its holder release it.")
		if w.Op == region.ReleaseHandle {
			p = problemHandleTaken.withDetail("Only its holder can release the handle, and this request names the claimant %q. In a query, write + as %%2B.", w.Value)
		} else if w.Value == r.Value {
			p = problemHandleTaken.withDetail("This claimant holds the handle already, so this batch wrote nothing. If it is a repeat, an earlier attempt was written; otherwise leave out the line.")
		}
		p.ownerRegion, p.currentClaimant = c.api.Handles.Owner(name), r.Value
		return p
	case region.HandleFree:
		return c.notFoundProblem(region.Ref{Class: region.Handle, Key: name})
	}
	return nil
}

// problemForHandleError maps the errors that are specific to handles (unique names) to error responses. It returns nil for
// other errors.
func problemForHandleError(err error) *problem {
	if e, ok := errors.AsType[*handles.UnavailableError](err); ok {
		return problemNotLeader.withDetail("Nothing was written: %s. Try again later, or read the local copy with ?consistency=eventual.", e.Why)
	}
	if r, ok := errors.AsType[*region.Reservation](err); ok {
		p := problemHandleReserved.withDetail("Nothing was written: only %s knows whether its batch has claimed the handle, and it has not responded. "+
			"Try again when that region is back, or removed from the world.", r.Batch.Region())
		p.blockingRegion = r.Batch.Region()
		return p
	}
	if errors.Is(err, region.ErrBatchHandleConflict) {
		return problemUnprocessable.withDetail("Claim a handle only after a line that releases it, and release it only as the claimant that holds it by then.")
	}
	if errors.Is(err, region.ErrHandleContended) {
		return problemBusy.withDetail("Nothing was written: too many requests contend for a handle, try again in a second.")
	}
	return nil
}
