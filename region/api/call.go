package api

import (
	"context"
	"fmt"
	"mime"
	"runtime/debug"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/service"
	"github.com/pangea-db/pangea/region/trace"
	"github.com/pangea-db/pangea/region/trust"
)

// httpCall holds the state of one HTTP request. Calls and fasthttp requests are pooled with their buffers, so any data that
// outlives the request must be copied.
type httpCall struct {
	api       *API
	req       *fasthttp.RequestCtx
	ctx       context.Context
	startedAt time.Time

	route           *endpoint
	request         service.Request
	origins         httpserver.AllowedOrigins // web origins that may send cross-origin requests
	caller          trust.Caller
	trace           *trace.Request // nil if the request is not traced
	problemTypeName string         // name of the problem type, if the request failed

	uri               string // path and query, as sent
	key               string
	options           requestOptions
	responseVector    *encodedVector // version vector of the response; nil until it is known
	currentValueBytes int            // size of the values that failed conditions have reported so far
	streaming         bool           // whether the response body is sent after the handler has returned
	isAdmittedWrite   bool           // whether the call counts as a write in progress
	cleanup           func()         // called when the call ends; may be nil

	body         []byte // request body, decompressed
	compactBody  []byte // request body as compact JSON
	responseBody []byte
	etagBuffer   [18]byte // room for a quoted entity tag
}

const (
	maxPooledBufferBytes   = 128 << 10 // capacity above which a buffer is not reused
	maxCopiedResponseBytes = 4 << 10   // size above which a response buffer is handed to fasthttp instead of copied
)

// beginCall takes a call from the pool, and sets the headers that every response has.
func (a *API) beginCall(req *fasthttp.RequestCtx, start time.Time) *httpCall {
	c := a.callPool.Get().(*httpCall)
	c.req, c.ctx, c.startedAt, c.route = req, a.deadlines.parent, start, a.unknownEndpoint
	req.Response.Header.Set("X-Served-By", a.cfg.Region)
	req.Response.Header.Set("Cache-Control", "no-store")
	c.origins = a.cfg.Topology().Origins
	c.origins.SetCORSHeaders(req)
	return c
}

// finish records the call's metrics and returns it to the pool. A call that panicked is not reused, because its buffers
// may still be in use.
func (c *httpCall) finish(panicked bool) {
	if c.cleanup != nil {
		c.cleanup()
	}
	if c.isAdmittedWrite {
		c.api.writes.inProgress.Add(-1)
	}
	c.endTrace()
	if c.route.latency != nil && c.route.Allows(c.method()) {
		c.route.latency.Observe(time.Since(c.startedAt).Seconds())
	}
	if i := c.req.Response.StatusCode()/100 - 1; i >= 0 && i < len(c.route.responsesByStatusClass) {
		c.route.responsesByStatusClass[i].Inc()
	}
	if !panicked {
		c.reset()
		c.api.callPool.Put(c)
	}
}

// recoverPanic turns a handler's panic into an error response. It must be deferred.
func (c *httpCall) recoverPanic() {
	if p := recover(); p != nil {
		c.respondError(fmt.Errorf("panic: %v\n%s", p, debug.Stack()))
		c.finish(true)
	}
}

func (c *httpCall) reset() {
	kept := func(b []byte) []byte {
		if cap(b) > maxPooledBufferBytes {
			return nil
		}
		return b[:0]
	}
	*c = httpCall{api: c.api, body: kept(c.body), compactBody: kept(c.compactBody), responseBody: kept(c.responseBody)}
}

func (c *httpCall) method() string { return string(c.req.Method()) }

func (c *httpCall) rawQuery() string {
	_, raw, _ := strings.Cut(c.uri, "?")
	return raw
}

// checkPreconditionsAndExecute checks the operation's preconditions, cheapest first, and then executes the operation.
func (c *httpCall) checkPreconditionsAndExecute() error {
	if c.route.Kind == contract.Unchecked {
		return c.route.handler(c)
	}
	if c.route.Kind >= contract.ReadWithBody {
		if err := c.checkOriginAndContentType(); err != nil {
			return err
		}
	}
	if err := c.checkReady(); err != nil {
		return err
	}
	if c.route.Kind >= contract.Batch {
		if err := c.admitWrite(); err != nil {
			return err
		}
	}
	if err := c.parseOptions(c.route.Kind >= contract.Batch); err != nil {
		return err
	}
	if c.route.Kind >= contract.ReadWithBody {
		if err := c.receiveBody(); err != nil {
			return err
		}
	}
	timeout := c.api.cfg.RequestTimeout
	if c.route.Kind == contract.AuditRead {
		timeout = auditTimeout
	}
	c.ctx = c.trace.AddToContext(c.api.deadlines.withTimeout(timeout+c.request.MaxWait(), c.startedAt))
	return c.execute()
}

// checkReady begins the service's request anew. It fails if the route needs a ready region and the region is not ready.
func (c *httpCall) checkReady() (err error) {
	if c.request, err = c.api.service.Begin(c.request.Options); c.route.Kind < contract.Read {
		return nil
	}
	return err
}

// receiveBody reads the request body. It then restarts the request's timeout and checks readiness again, because a slow
// client may have taken long.
func (c *httpCall) receiveBody() error {
	maxBytes := c.route.Operation.MaxBytes()
	if c.route.Kind < contract.Write {
		maxBytes = contract.MaxBatchBytes
	}
	if err := c.readBody(maxBytes); err != nil {
		return err
	}
	c.startedAt = time.Now()
	return c.checkReady()
}

// execute waits for the client's X-Min-Version-Vector, and then calls the operation's handler.
func (c *httpCall) execute() error {
	if c.route.Kind == contract.Write {
		c.setIdempotencyHash()
	}
	switch {
	case c.route.RunsInOwnerRegion(): // The owner waits.
	case c.route.Kind < contract.Batch:
		return c.request.View(c.ctx, func() error {
			if c.route.Kind == contract.Read {
				c.setResponseVector(c.request.Vector)
			}
			return c.route.handler(c)
		})
	default:
		if err := c.request.WaitForMinVector(c.ctx); err != nil {
			return err
		}
	}
	return c.route.handler(c)
}

// checkOriginAndContentType rejects cross-origin requests from sites that are not allowed, and content types other than JSON.
func (c *httpCall) checkOriginAndContentType() error {
	if err := c.origins.Check(c.req); err != nil {
		return problemCrossOrigin.withDetail("Send the request from a page of this host or from a program, or add the page's origin to origins in topology.yaml: %v.", err)
	}
	if !isJSONType(c.req.Request.Header.ContentType()) {
		return problemContentType.withDetail("Send JSON, with Content-Type: application/json or none.")
	}
	return nil
}

// isJSONType reports whether a body of contentType is read as JSON. Besides the JSON types it accepts a missing type,
// and the defaults of curl and fetch.
func isJSONType(contentType []byte) bool {
	switch string(contentType) {
	case "", "application/json", "application/x-www-form-urlencoded":
		return true
	}
	media, _, err := mime.ParseMediaType(string(contentType))
	if err != nil {
		return false
	}
	switch media {
	case "application/json", "text/json", "application/x-ndjson", "application/ndjson", "application/jsonl", "application/x-www-form-urlencoded", "text/plain":
		return true
	}
	return strings.HasPrefix(media, "application/") && strings.HasSuffix(media, "+json")
}
