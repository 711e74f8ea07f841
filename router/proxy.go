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

// flight is one client request on its way, over one or more attempts.
type flight struct {
	*Router
	req      *fasthttp.RequestCtx
	trace    *trace.Request // nil if it has none
	path     string         // as the client wrote it
	begun    time.Time
	body     []byte
	safe     bool
	atomic   atomicity
	once     bool          // it is a write that happens once, whichever regions it is sent to
	deadline time.Time     // for the answer to begin
	pause    time.Duration // the longest one within the answer: between two parts, a batch waits for its turn, and commits
	wait     time.Duration // that the client allows a region
	wanted   string        // the region to ask next, if it is ready
	tried    []int         // regions
	asked    int           // how many of them answered with an error
	crowded  bool          // a region was not asked, as too much is under way to it
	target   int           // the region that answered; -1 is the router
	streams  bool          // the answer is sent after the handler has returned

	feed        bool   // it is a GET /changes
	lastID      []byte // of the events that its client has got
	credentials []byte // of that client
	uri         []byte // as that client sent it, with its ticket
}

// proxy sends the request to the current region and passes its answer on.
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
	if strings.HasPrefix(f.path, "/release/") { // one region releases stock: the 421 of another would hide why it does not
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

// depart sends a request that has been read, and answers the client.
func (f *flight) depart() {
	f.wait, _ = httpserver.PreferredWait(f.req.Request.Header.PeekAll("Prefer"))
	f.begun = time.Now() // a slow client's time to send the body is its own
	f.deadline, f.pause = f.begun.Add(f.cfg.Timeout+f.wait), 3*f.cfg.Timeout+f.wait
	if a := f.fly(); a != nil {
		f.show(a)
	} else {
		refuse(f.req, f.noRegion())
	}
}

// impatience is how long a client waits at least before it hangs up.
const impatience = 100 * time.Millisecond

// land ends the flight, once the answer was sent or left to the server.
func (f *flight) land() {
	took, status := time.Since(f.begun), f.req.Response.StatusCode()
	if took > impatience && !f.streams && httpserver.Gone(f.req) {
		status = 0
	}
	f.traceAnswer(status)
	f.metrics.served(f.target, status, took)
	f.world.flights.Add(-1)
}

// fly tries one region after the other until an attempt may not be repeated. It
// returns the answer to pass on, or nil if no region could be asked.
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

// needs is the time that must be left for another attempt. A write that a region has refused late, or that has waited long for its turn,
// would get no answer in time from one that is as busy, and then nobody would know its outcome.
func (f *flight) needs(ended outcome) time.Duration {
	switch {
	case (ended == unavailable || ended == refused && f.crowded) && !f.safe:
		return f.cfg.Timeout * 2 / 3
	case ended == noRights: // the next region may wait for rights as long
		return f.cfg.Timeout*2/3 + f.wait
	}
	return 0
}

// namesRegion reports whether all regions but one would refuse the write.
func (f *flight) namesRegion() bool { return len(f.req.Request.Header.Peek("X-Only-Region")) > 0 }

// weigh is better for a flight: once a write may have been made, only an answer that decides takes the place of that doubt.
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

// better keeps the answer with the higher outcome, or the first of equal ones.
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

// attempt sends the request to one region, and updates what is known of the region.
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
		if errors.Is(err, errCrowded) { // that says nothing of the region
			return
		}
		if v, reason := failure(err); v == denied {
			r.world.check(a.index, v, reason, begun)
		} else {
			r.watchers[a.index].now() // one of thousands of clients may have been unlucky
		}
	case notReady:
		r.world.check(a.index, denied, "answers 503: "+explain(a.head), begun)
	case behind:
		r.world.callOff(a.ticket)
	case broken, unavailable:
		r.watchers[a.index].now()
	}
}
