package router

import (
	"errors"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/trace"
)

// proxyRequest is the state of one client request across its attempts at one or more regions.
type proxyRequest struct {
	*Router
	req                 *fasthttp.RequestCtx
	trace               *trace.Request // nil if the request is not traced
	path                string         // the request path, still escaped
	route               *contract.Route
	startedAt           time.Time
	body                []byte
	readOnly            bool
	atomic              atomicity
	missingFormat       format.Version // the format for whose lack a region was skipped
	commitsAtMostOnce   bool           // the write commits at most once, even if it is sent to several regions
	deadline            time.Time      // the time by which the response must begin, unless the body is large
	sendBy              time.Time      // the time after which the current attempt may no longer be sent
	responseIdleTimeout time.Duration  // the longest pause allowed while the region sends the body; see also renewBatchDeadline
	clientRequestedWait time.Duration  // the duration from the client's Prefer: wait header
	hasRequestedWait    bool           // the client has sent that header
	preferredRegion     string         // the region to try next, if it is ready
	triedRegions        []int          // the indexes of the regions that were tried or are excluded
	errorResponseCount  int            // the number of ready regions that responded with an error
	upstreamOverloaded  bool           // a region was skipped with errOverloaded
	servingRegionIndex  int            // the index of the region that responded; -1 for the router itself
	streaming           bool           // the response body is sent after the handler has returned

	ownRegionOnly        bool        // no region but the router's own may get the request
	writeGroup           *writeGroup // the group in which the request counts as a write in progress, or nil
	earlierWritesPending bool        // the write was not sent, because earlier writes in another region took too long

	isChangeFeed    bool   // the request is a GET /changes
	lastEventID     []byte // the id of the last feed event sent to the client
	credentials     []byte // the client's Authorization header; kept only for /changes and /ticket
	originalFeedURI []byte // the change feed's URI as the client sent it, which may contain a credential
}

// proxy reads and checks the request, sends it to a region, and forwards the response.
func (f *proxyRequest) proxy() {
	if !strings.HasPrefix(f.path, "/") {
		refuse(f.req, refusal{400, "malformed", "The request line must have a path, as in GET /counter/a."})
		return
	}
	if f.path == "/ticket" && (f.req.IsGet() || f.req.IsHead()) {
		f.serveFeedAuthTicket()
		return
	}
	if !f.checkPathKeyResidency() || f.route.Kind == contract.Feed && f.req.IsGet() && !f.admitChangeFeed() {
		return
	}
	if f.route.Routing == contract.OwnRegion {
		f.restrictToOwnRegion()
	}
	body, refusal := readBody(f.req, f.route)
	if refusal != nil {
		refuse(f.req, *refusal)
		return
	}
	f.body, f.readOnly = body, isReadOnly(f.req.Method(), f.route)
	if f.route.Kind == contract.Batch && f.req.IsPost() {
		f.atomic = parseAtomicity(f.req.Request.Header.RequestURI())
	}
	if f.authorizeLines() && f.checkAtomicBatchResidency() {
		f.commitsAtMostOnce = f.hasClaimThatPreventsDuplicates()
		f.dispatch()
	}
}

// dispatch sends the fully read request to a region, and responds to the client.
func (f *proxyRequest) dispatch() {
	f.clientRequestedWait, f.hasRequestedWait = httpserver.PreferredWait(f.req.Request.Header.PeekAll("Prefer"))
	f.startedAt = time.Now() // the time that the client took to send the body does not count
	f.deadline, f.responseIdleTimeout = f.startedAt.Add(f.cfg.Timeout+f.clientRequestedWait), 3*f.cfg.Timeout+f.clientRequestedWait
	if a := f.tryRegions(); a != nil {
		f.respond(a)
	} else {
		refuse(f.req, f.notSentRefusal())
	}
}

// attemptDeadline returns when the response to an attempt must have begun. It does not extend the time for retries.
func (f *proxyRequest) attemptDeadline() time.Time {
	size := len(f.body)
	if f.route.Keys == contract.InBatchLines && f.isCompressed() {
		size = maxBatchBytes // The router does not always decompress a batch.
	}
	return f.deadline.Add(f.cfg.timeoutForBody(size))
}

// disconnectCheckThreshold is the request duration above which the router checks whether the client has disconnected.
// Clients are assumed not to time out sooner.
const disconnectCheckThreshold = 100 * time.Millisecond

// finish records the request's trace and metrics, once the response has been sent or handed to the server.
func (f *proxyRequest) finish() {
	f.endWrite()
	took, status := time.Since(f.startedAt), f.req.Response.StatusCode()
	if took > disconnectCheckThreshold && !f.streaming && httpserver.ClientDisconnected(f.req) {
		status = 0
	}
	f.traceResponse(status)
	f.metrics.observeResponse(f.servingRegionIndex, status, took)
	f.table.activeRequests.Add(-1)
}

// attempt sends the request to one region, and updates the region's health from the result.
func (f *proxyRequest) attempt(t destination) *response {
	f.traceAttempt(t.name)
	begun := time.Now()
	a := f.responsePool.Get().(*response)
	a.destination, a.upstream = t, t.upstream
	if f.isChangeFeed {
		a.upstream = t.feedUpstream
	}
	err := a.fetch(f)
	if err != nil {
		a.outcome, f.upstreamOverloaded = outcomeOfError(err), f.upstreamOverloaded || errors.Is(err, errOverloaded)
	} else {
		a.outcome = a.classify()
	}
	if err == nil && a.resp.StatusCode() == fasthttp.StatusNotFound && (f.isChangeFeed || f.isIndexQuery()) {
		a.outcome = outcomeOlderBuild
		if !f.isChangeFeed && parseProblem(a.bufferedBody).Name() != "no-route" {
			a.outcome = outcomeNoIndex
		}
	}
	f.updateHealth(a, err, begun)
	return a
}

func (r *Router) updateHealth(a *response, err error, begun time.Time) {
	switch a.outcome {
	case outcomeFinal, outcomeEscrowUnavailable:
		r.table.recordClientResponse(a.index)
		if a.minVector != nil && a.resp.StatusCode() < fasthttp.StatusMultipleChoices {
			r.table.endHoldDown(a.destination)
		}
	case outcomeNotSent:
		if errors.Is(err, errOverloaded) { // the router's own limit says nothing about the region's health
			return
		}
		if v, reason := classifyFailure(err); v == checkRefused {
			r.table.recordHealthCheck(a.index, v, reason, begun)
		} else {
			r.checkers[a.index].checkNow() // one failed connection among thousands is inconclusive, so run a health check
		}
	case outcomeNotReady:
		if len(a.resp.Header.Peek(contract.StoppingHeader)) > 0 {
			r.table.markStopping(a.index)
			return
		}
		r.table.recordHealthCheck(a.index, checkRefused, "responds with 503: "+errorDetail(a.bufferedBody), begun)
	case outcomeNotCaughtUp:
		r.table.abortReroute(a.destination)
	case outcomeConnBroken, outcomeUnavailable:
		if a.refusedAsStale() {
			r.table.recordStaleness(a.index, true, time.Now())
		}
		r.checkers[a.index].checkNow()
	}
}
