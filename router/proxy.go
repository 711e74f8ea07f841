package router

import (
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
)

// flight is one client request on its way, over one or more attempts.
type flight struct {
	*Router
	req      *fasthttp.RequestCtx
	path     string // as the client wrote it
	begun    time.Time
	body     []byte
	safe     bool
	deadline time.Time     // for the answer to begin
	pause    time.Duration // the longest one within the answer: between two parts, a batch waits for its turn, and commits
	tried    []int         // regions
	asked    int           // how many of them answered with an error
	target   int           // the region that answered; -1 is the router
	streams  bool          // the answer is sent after the handler has returned
}

// proxy sends the request to the current region and passes its answer on.
func (f *flight) proxy() {
	if !strings.HasPrefix(f.path, "/") {
		refuse(f.req, refusal{400, "malformed", "The request line must have a path, as in GET /counter/a."})
		return
	}
	if !f.keep() {
		return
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
	wait, _ := httpserver.PreferredWait(f.req.Request.Header.PeekAll("Prefer"))
	f.begun = time.Now() // a slow client's time to send the body is its own
	f.deadline, f.pause = f.begun.Add(f.cfg.Timeout+wait), 3*f.cfg.Timeout+wait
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
	f.metrics.served(f.target, status, took)
	f.world.flights.Add(-1)
}

// fly tries one region after the other until an attempt may not be repeated. It
// returns the answer to pass on, or nil if no region could be asked.
func (f *flight) fly() *answer {
	var best *answer
	for {
		t, ok := f.world.pick(f.tried)
		if !ok {
			return best
		}
		if t.name != f.cfg.Region && f.hasPinned() {
			f.stay()
			continue
		}
		if t.name != f.cfg.Region && len(f.pins) > 0 && f.listsPinned(t.name) {
			f.tried = append(f.tried, t.index)
			continue
		}
		a := f.attempt(t)
		best = better(best, a)
		if !mayRepeat(a.outcome, f.safe, f.asked) || time.Now().After(f.deadline) {
			return best
		}
		f.metrics.repeats[a.outcome].Inc()
		f.tried = append(f.tried, t.index)
		switch a.outcome {
		case behind, unavailable, uncertain:
			f.asked++
		}
	}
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
	begun := time.Now()
	a := f.answers.Get().(*answer)
	a.ticket = t
	err := a.fetch(f)
	if err != nil {
		a.outcome = lost(err)
	} else {
		a.outcome = a.classify()
	}
	f.learn(a, err, begun)
	return a
}

func (r *Router) learn(a *answer, err error, begun time.Time) {
	switch a.outcome {
	case answered:
		r.world.served(a.index)
	case refused:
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

// show answers the client with the result of the last attempt.
func (f *flight) show(a *answer) {
	switch a.outcome {
	case refused, notReady:
		refuse(f.req, f.noRegion())
	case older:
		refuse(f.req, olderBuild(a.name))
	case broken:
		refuse(f.req, outcomeUnknown(a.name, f.safe))
	default:
		f.target = a.index
		f.shown(a)
		f.pass(a)
		return
	}
	a.release()
}

// shown records the vector that a is about to show a client. The vector of a handle is its owner's,
// and says nothing about the region that passed it on.
func (f *flight) shown(a *answer) {
	if v := a.vector(); v != nil && !strings.HasPrefix(f.path, "/handle/") {
		f.world.answered(a.ticket, v)
	}
}

func outcomeUnknown(region string, safe bool) refusal {
	return refusal{504, "unknown-outcome", "Region " + region + " did not answer in time, or its answer was lost. " + effect(safe)}
}

// effect is what a client can do after a request of which nobody knows the outcome.
func effect(safe bool) string {
	if safe {
		return "It was only a read: repeat it."
	}
	return "The request may or may not have had its effect: read the state before you repeat it."
}
