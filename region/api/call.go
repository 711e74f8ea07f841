package api

import (
	"context"
	"fmt"
	"mime"
	"runtime/debug"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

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

	resource        *resource
	op              *operation // nil if no route and method match
	caller          trust.Caller
	trace           *trace.Request // nil if the request is not traced
	problemTypeName string         // name of the problem type, if the request failed

	uri                    string // path and query, as sent
	key                    string
	claimOrRelease         claimOrRelease
	options                requestOptions
	responseVector         *encodedVector // version vector of the response; nil until it is known
	dbRollbackCountAtStart uint64         // number of database rollbacks before this request read any data
	currentValueBytes      int            // size of the values that failed conditions have reported so far
	streaming              bool           // whether the response body is sent after the handler has returned
	isAdmittedWrite        bool           // whether the call counts as a write in progress
	cleanup                func()         // called when the call ends; may be nil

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
	c.req, c.ctx, c.startedAt, c.resource = req, a.deadlines.parent, start, a.notFoundResource
	req.Response.Header.Set("X-Served-By", a.cfg.Region)
	req.Response.Header.Set("Cache-Control", "no-store")
	a.allowedOrigins().SetCORSHeaders(req)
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
	if c.op != nil && c.op.latency != nil {
		c.op.latency.Observe(time.Since(c.startedAt).Seconds())
	}
	if i := c.req.Response.StatusCode()/100 - 1; i >= 0 && i < len(c.resource.responsesByStatusClass) {
		c.resource.responsesByStatusClass[i].Inc()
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

// checkPreconditionsAndExecute checks the operation's preconditions, cheapest first, and then executes the operation.
func (c *httpCall) checkPreconditionsAndExecute() error {
	op := c.op
	if op.kind == kindServedEvenIfNotReady {
		return op.handler(c)
	}
	if op.kind >= kindReadWithBody {
		if err := c.checkOriginAndContentType(); err != nil {
			return err
		}
	}
	if err := c.checkReady(); err != nil {
		return err
	}
	if op.kind >= kindBatch {
		if err := c.admitWrite(); err != nil {
			return err
		}
	}
	if err := c.parseOptions(op.kind >= kindBatch); err != nil {
		return err
	}
	if op.kind >= kindReadWithBody {
		if err := c.receiveBody(); err != nil {
			return err
		}
	}
	c.ctx = c.trace.AddToContext(c.api.deadlines.withTimeout(c.api.timeoutFor(op)+c.options.maxWait(), c.startedAt))
	err := c.execute(op)
	if op.kind < kindBatch && !op.runsInOwnerRegion {
		return c.failIfRolledBack(err)
	}
	return err
}

// checkReady returns an error if the operation needs a ready region and the region is not ready.
func (c *httpCall) checkReady() error {
	// Read the rollback count first. An earlier rollback fails the readiness check, and a later one changes the count.
	c.dbRollbackCountAtStart = c.api.Positions.DatabaseRollbackCount()
	if c.op.kind >= kindRead {
		if ok, reason := c.api.Positions.Ready(); !ok {
			return problemNotReady.withDetail("Try another region, or this one later: %s.", reason)
		}
	}
	return nil
}

// receiveBody reads the request body. It then restarts the request's timeout and checks readiness again, because a slow
// client may have taken long.
func (c *httpCall) receiveBody() error {
	maxBytes := BodyLimit(c.op.kind == kindTextEdit)
	if c.op.kind < kindWrite {
		maxBytes = maxBatchBytes
	}
	if err := c.readBody(maxBytes); err != nil {
		return err
	}
	c.startedAt = time.Now()
	return c.checkReady()
}

// failIfRolledBack returns a 503 "not-ready" error if the database was rolled back during a read, and err otherwise.
func (c *httpCall) failIfRolledBack(err error) error {
	if c.databaseRolledBack() {
		return problemNotReady.withDetail("The region's database was rolled back during the request: try another region, or this one later.")
	}
	return err
}

// databaseRolledBack reports whether the database was replaced during the request. The data read may then be older than the
// response's version vector.
func (c *httpCall) databaseRolledBack() bool {
	return c.api.Positions.DatabaseRollbackCount() != c.dbRollbackCountAtStart
}

// execute waits for the client's X-Min-Version-Vector, and then calls the operation's handler.
func (c *httpCall) execute(op *operation) error {
	if !op.runsInOwnerRegion {
		if err := c.waitForMinVector(); err != nil {
			return err
		}
		if op.kind == kindRead {
			c.setResponseVector(c.api.Positions.Vector()) // Take the version vector before reading, so that the data is at least as new as the vector.
		}
	}
	if op.kind >= kindWrite {
		c.setIdempotencyHash()
	}
	return op.handler(c)
}

// checkOriginAndContentType rejects cross-origin requests from sites that are not allowed, and content types other than JSON.
func (c *httpCall) checkOriginAndContentType() error {
	if err := c.api.allowedOrigins().Check(c.req); err != nil {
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

// waitForMinVector waits until the region has applied the client's X-Min-Version-Vector. It waits even if the vector
// names an unknown region, which may have just joined the cluster.
func (c *httpCall) waitForMinVector() error {
	if c.options.minVector == nil || c.api.Positions.Vector().Covers(c.options.minVector) {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.ctx, c.options.minVectorTimeout)
	defer cancel()
	if err := c.api.Positions.WaitApplied(ctx, c.options.minVector); err != nil {
		for _, log := range c.options.minVector.Origins() {
			if c.options.minVector[log] > 0 && !c.api.Positions.RegionExists(log.Region) {
				return badVectorProblem(fmt.Errorf("there is no region %.32q", log.Region))
			}
		}
		c.setResponseVector(c.api.Positions.Vector())
		return problemNotCaughtUp.withDetail("Try again, wait longer with Prefer: wait=30, or ask another region: this one has applied %s.", c.responseVector.headerValue)
	}
	return nil
}
