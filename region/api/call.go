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

// call is one request. Calls and requests are reused with their buffers: what outlives a
// request must be copied out of both.
type call struct {
	api   *API
	req   *fasthttp.RequestCtx
	ctx   context.Context
	start time.Time

	resource *resource
	op       *operation // nil if it has none
	caller   trust.Caller
	trace    *trace.Request // nil if it has none
	problem  string         // the name of the one that it has failed with

	uri      string // path and query, as sent
	key      string
	claim    claim
	cond     conditions
	version  *spelled // X-Version-Vector, once known
	replaced uint64   // Positions.Replacements before the state was read
	streams  bool     // the answer's body is a stream, which ends the call
	release  func()   // called at the end, unless nil

	raw []byte // the body as sent
	doc []byte // the body as compact JSON
	out []byte // the answer
}

const (
	keptBuffer   = 128 << 10 // the size up to which a call keeps its buffers
	copiedAnswer = 4 << 10   // the size up to which an answer is copied
)

// begin takes a call, which is for no route until one is found.
func (a *API) begin(req *fasthttp.RequestCtx, start time.Time) *call {
	c := a.calls.Get().(*call)
	c.req, c.ctx, c.start, c.resource = req, a.deadlines.parent, start, a.nowhere
	req.Response.Header.Set("X-Served-By", a.cfg.Region)
	req.Response.Header.Set("Cache-Control", "no-store")
	a.origins().Share(req)
	return c
}

// end counts the answered call and returns it to the pool, unless it panicked: its buffers may
// be in use.
func (c *call) end(panicked bool) {
	if c.release != nil {
		c.release()
	}
	c.endTrace()
	if c.op != nil && c.op.latency != nil {
		c.op.latency.Observe(time.Since(c.start).Seconds())
	}
	if i := c.req.Response.StatusCode()/100 - 1; i >= 0 && i < len(c.resource.answered) {
		c.resource.answered[i].Inc()
	}
	if !panicked {
		c.reset()
		c.api.calls.Put(c)
	}
}

// rescue answers for a handler that panicked.
func (c *call) rescue() {
	if p := recover(); p != nil {
		c.fail(fmt.Errorf("panic: %v\n%s", p, debug.Stack()))
		c.end(true)
	}
}

func (c *call) reset() {
	kept := func(b []byte) []byte {
		if cap(b) > keptBuffer {
			return nil
		}
		return b[:0]
	}
	*c = call{api: c.api, raw: kept(c.raw), doc: kept(c.doc), out: kept(c.out)}
}

func (c *call) method() string { return string(c.req.Method()) }

// run checks what the operation asks for, the cheap and certain things first, and
// performs it.
func (c *call) run() error {
	op := c.op
	if op.touch == nothing {
		return op.handle(c)
	}
	if op.touch >= readLines {
		if err := c.mayPost(); err != nil {
			return err
		}
	}
	if err := c.ready(); err != nil {
		return err
	}
	if err := c.parseConditions(op.touch >= writeBatch); err != nil {
		return err
	}
	if op.touch >= readLines {
		if err := c.receive(); err != nil {
			return err
		}
	}
	c.ctx = c.trace.Into(c.api.deadlines.after(c.api.timeout(op)+c.cond.patience(), c.start))
	err := c.perform(op)
	if op.touch < writeBatch && !op.atOwner {
		return c.upToDate(err)
	}
	return err
}

// ready returns an error if the region does not serve what the operation touches.
func (c *call) ready() error {
	c.replaced = c.api.Positions.Replacements() // before Ready, which says no from then on
	if c.op.touch >= readState {
		if ok, reason := c.api.Positions.Ready(); !ok {
			return notReady.because("Try another region, or this one later: %s.", reason)
		}
	}
	return nil
}

// receive reads the body. That may take a slow client long: the time for the answer begins after it.
func (c *call) receive() error {
	most := limit(c.op.touch == writeText)
	if c.op.touch <= writeBatch {
		most = maxBatch
	}
	if err := c.readBody(most); err != nil {
		return err
	}
	c.start = time.Now()
	return c.ready()
}

// upToDate replaces the result of a read if the region's database was replaced meanwhile.
func (c *call) upToDate(err error) error {
	if c.outdated() {
		return notReady.because("An older copy has taken the place of the region's database meanwhile: try another region, or this one later.")
	}
	return err
}

// outdated reports whether what was read may be older than the vector of the answer.
func (c *call) outdated() bool { return c.api.Positions.Replacements() != c.replaced }

// perform does the operation as far as the region has what the client wants to see.
func (c *call) perform(op *operation) error {
	if !op.atOwner {
		if err := c.catchUp(); err != nil {
			return err
		}
		if op.touch == readState {
			c.at(c.api.Positions.Vector()) // before the row is read, which may show more
		}
	}
	if op.touch >= writeState {
		c.identify()
	}
	return op.handle(c)
}

// mayPost refuses requests from pages of other sites, and content types other than JSON.
func (c *call) mayPost() error {
	if err := c.api.origins().Check(c.req); err != nil {
		return crossOrigin.because("Send the request from a page of this host or from a program, or add the page's origin to origins in topology.yaml: %v.", err)
	}
	if !acceptable(c.req.Request.Header.ContentType()) {
		return wrongType.because("Send JSON, with Content-Type: application/json or none.")
	}
	return nil
}

// acceptable reports whether a body of that type is read as JSON: JSON's types, none, and the
// defaults of curl and of fetch.
func acceptable(contentType []byte) bool {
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

// catchUp waits until the region has applied what the client says it has seen. Only after the
// wait is a region known not to exist: one that was just added may not have reported yet.
func (c *call) catchUp() error {
	if c.cond.min == nil || c.api.Positions.Vector().Covers(c.cond.min) {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.ctx, c.cond.vectorWait)
	defer cancel()
	if err := c.api.Positions.WaitApplied(ctx, c.cond.min); err != nil {
		for _, log := range c.cond.min.Origins() {
			if c.cond.min[log] > 0 && !c.api.Positions.RegionExists(log.Region) {
				return badVector(fmt.Errorf("there is no region %.32q", log.Region))
			}
		}
		c.at(c.api.Positions.Vector())
		return notCaughtUp.because("Try again, wait longer with Prefer: wait=30, or ask another region: this one has applied %s.", c.version.value)
	}
	return nil
}
