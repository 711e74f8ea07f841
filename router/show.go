package router

import (
	"strings"

	"github.com/valyala/fasthttp"
)

// show answers the client with the result of the last attempt.
func (f *flight) show(a *answer) {
	switch a.outcome {
	case refused, notReady:
		refuse(f.req, f.notAsked())
	case older:
		refuse(f.req, f.olderBuild(a.name))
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
// also in the 409 of an atomic batch, and says nothing about the region that passed it on.
func (f *flight) shown(a *answer) {
	owners := strings.HasPrefix(f.path, "/handle/") || f.atomic == allOrNone && a.resp.StatusCode() == fasthttp.StatusConflict
	if v := a.vector(); v != nil && !owners {
		f.world.answered(a.ticket, v)
	}
}

// notAsked is why no region has taken the request.
func (f *flight) notAsked() refusal {
	if f.crowded {
		return refusal{503, "busy", "No region was asked: too many requests are under way. Repeat it after Retry-After seconds."}
	}
	return f.noRegion()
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
