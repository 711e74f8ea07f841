package router

import (
	"strings"

	"github.com/valyala/fasthttp"
)

// respond forwards the region's response a to the client, or writes the router's own error if the attempt has no usable
// response.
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

// recordResponseVector records the version vector that the client is about to receive in a. It skips responses about
// handles, including the 409 of an atomic batch: their vector is that of the handle's owner, not of the responding
// region.
func (f *flight) shown(a *answer) {
	owners := strings.HasPrefix(f.path, "/handle/") || f.atomic == allOrNone && a.resp.StatusCode() == fasthttp.StatusConflict
	if v := a.vector(); v != nil && !owners {
		f.world.answered(a.ticket, v)
	}
}

// notSentRefusal returns the error response for a request that no region accepted.
func (f *flight) notAsked() refusal {
	if f.crowded {
		return refusal{503, "busy", "No region was asked: too many requests are under way. Repeat it after Retry-After seconds."}
	}
	return f.noRegion()
}

func outcomeUnknown(region string, safe bool) refusal {
	return refusal{504, "unknown-outcome", "Region " + region + " did not respond in time, or its response was lost. " + effect(safe)}
}

// retryAdvice returns the advice for a client whose request has an unknown outcome.
func effect(safe bool) string {
	if safe {
		return "It was only a read: repeat it."
	}
	return "The request may or may not have had its effect: read the state before you repeat it."
}
