package router

import (
	"errors"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region/trace"
)

// proxyRequest is the state of one client request across its attempts at one or more regions.
type flight struct {
	*Router
	req      *fasthttp.RequestCtx
	trace    *trace.Request // nil if the request is not traced
	path     string         // the request path, still escaped
	begun    time.Time
	body     []byte
	safe     bool
	atomic   atomicity
	once     bool          // the write commits at most once, even if it is sent to several regions
	deadline time.Time     // the time by which the response must begin
	pause    time.Duration // the longest gap allowed within the response; a batch queues and commits between its parts
	wait     time.Duration // the duration from the client's Prefer: wait header
	wanted   string        // the region to try next, if it is ready
	tried    []int         // the indexes of the regions that were tried or are excluded
	asked    int           // the number of ready regions that responded with an error
	crowded  bool          // a region was skipped because too many requests to it are in flight
	target   int           // the index of the region that responded; -1 for the router itself
	streams  bool          // the response body is sent after the handler has returned

	feed        bool   // the request is a GET /changes
	lastID      []byte // the id of the last feed event sent to the client
	credentials []byte // the client's Authorization header, for feeds and tickets
	uri         []byte // the feed's original URI, including its ticket
}

// proxy reads and checks the request, sends it to a region, and forwards the response.
func (f *flight) proxy() {
	if !strings.HasPrefix(f.path, "/") {
		refuse(f.req, refusal{400, "malformed", "The request line must have a path, as in GET /counter/a."})
		return
	}
	if f.path == "/ticket" && (f.req.IsGet() || f.req.IsHead()) {
		f.serveTicket()
		return
	}
	if !f.keep() || f.path == request.ChangesPath && f.req.IsGet() && !f.admitFeed() {
		return
	}
	if strings.HasPrefix(f.path, "/release/") { // only one region may release stock; another region's 421 would hide why that one failed
		f.stay()
	}
	limit := maxBody
	if f.path == "/batch" || f.path == "/read" {
		limit = maxBatch
	}
	body, refusal := readBody(f.req, limit)
	if refusal != nil {
		refuse(f.req, *refusal)
		return
	}
	f.body, f.safe = body, isSafe(f.req.Method(), f.path)
	if f.path == "/batch" && f.req.IsPost() {
		f.atomic = atomicityOf(f.req.Request.Header.RequestURI())
	}
	if f.keepWhole() {
		f.once = f.happensOnce()
		f.depart()
	}
}

// dispatch sends the fully read request to a region, and responds to the client.
func (f *flight) depart() {
	f.wait, _ = httpserver.PreferredWait(f.req.Request.Header.PeekAll("Prefer"))
	f.begun = time.Now() // the time that the client took to send the body does not count
	f.deadline, f.pause = f.begun.Add(f.cfg.Timeout+f.wait), 3*f.cfg.Timeout+f.wait
	if a := f.fly(); a != nil {
		f.show(a)
	} else {
		refuse(f.req, f.noRegion())
	}
}

// minClientTimeout is the shortest time after which a client is assumed to hang up. Faster requests skip the check for
// a disconnect.
const impatience = 100 * time.Millisecond

// finish records the request's trace and metrics, once the response has been sent or handed to the server.
func (f *flight) land() {
	took, status := time.Since(f.begun), f.req.Response.StatusCode()
	if took > impatience && !f.streams && httpserver.ClientGone(f.req) {
		status = 0
	}
	f.traceAnswer(status)
	f.metrics.served(f.target, status, took)
	f.world.flights.Add(-1)
}

// tryRegions tries one region after another until an attempt may not be retried. It returns the best response, or nil
// if no region could be tried.
func (f *flight) fly() *answer {
	var best *answer
	for {
		t, ok := f.world.pick(f.wanted, f.tried)
		if !ok {
			return best
		}
		if t.name != f.cfg.Region && f.hasPinned() {
			f.stay()
			continue
		}
		if f.avoids(t.name) {
			f.tried = append(f.tried, t.index)
			continue
		}
		a := f.attempt(t)
		ended := a.outcome
		again := mayRepeat(ended, f.safe, f.asked) || f.once && ended == broken
		if ended == noRights {
			f.wanted, again = readProblem(a.head).Region, again && !f.namesRegion()
		}
		best = f.weigh(best, a)
		if !again || time.Until(f.deadline) < f.needs(ended) {
			return best
		}
		f.metrics.repeats[ended].Inc()
		f.tried = append(f.tried, t.index)
		switch ended {
		case behind, unavailable, noRights, uncertain:
			f.asked++
		}
	}
}

// minTimeForRetry returns the time that must remain before the deadline for another attempt. A write that was refused
// late, or was queued for long, would probably time out in an equally busy region. That would turn a definite refusal
// into an unknown outcome.
func (f *flight) needs(ended outcome) time.Duration {
	switch {
	case (ended == unavailable || ended == refused && f.crowded) && !f.safe:
		return f.cfg.Timeout * 2 / 3
	case ended == noRights: // the next region may wait just as long for a stock transfer
		return f.cfg.Timeout*2/3 + f.wait
	}
	return 0
}

// hasOnlyRegionHeader reports whether the client has restricted the request to one region with X-Only-Region.
func (f *flight) namesRegion() bool { return len(f.req.Request.Header.Peek("X-Only-Region")) > 0 }

// selectResponse returns the better of best and a, and releases the other. Once a write may have committed, only a
// conclusive response replaces that unknown outcome.
func (f *flight) weigh(best, a *answer) *answer {
	if !f.once || best == nil || best.outcome != broken {
		return better(best, a)
	}
	if a.outcome != answered || !a.decides() {
		a.release()
		return best
	}
	f.req.Response.Header.Set("X-Repeated", "true")
	return better(best, a)
}

// betterResponse returns the response with the higher outcome, or best on a tie, and releases the other.
func better(best, a *answer) *answer {
	if best == nil {
		return a
	}
	if best.outcome >= a.outcome {
		best, a = a, best
	}
	best.release()
	return a
}

// attempt sends the request to one region, and updates the region's health from the result.
func (f *flight) attempt(t ticket) *answer {
	f.traceAttempt(t.name)
	begun := time.Now()
	a := f.answers.Get().(*answer)
	a.ticket, a.upstream = t, t.upstream
	if f.feed {
		a.upstream = t.feeds
	}
	err := a.fetch(f)
	if err != nil {
		a.outcome, f.crowded = lost(err), f.crowded || errors.Is(err, errCrowded)
	} else {
		a.outcome = a.classify()
	}
	if f.feed && err == nil && a.resp.StatusCode() == fasthttp.StatusNotFound {
		a.outcome = older
	}
	f.learn(a, err, begun)
	return a
}

func (r *Router) learn(a *answer, err error, begun time.Time) {
	switch a.outcome {
	case answered, noRights:
		r.world.served(a.index)
	case refused:
		if errors.Is(err, errCrowded) { // the router's own limit says nothing about the region's health
			return
		}
		if v, reason := failure(err); v == denied {
			r.world.check(a.index, v, reason, begun)
		} else {
			r.watchers[a.index].now() // one failed connection among thousands is inconclusive, so run a health check
		}
	case notReady:
		r.world.check(a.index, denied, "responds with 503: "+explain(a.head), begun)
	case behind:
		r.world.callOff(a.ticket)
	case broken, unavailable:
		r.watchers[a.index].now()
	}
}
