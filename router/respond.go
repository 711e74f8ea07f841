package router

import "github.com/valyala/fasthttp"

// respond forwards a region's response to the client, or writes the router's own error if the attempt got no usable
// response.
func (f *proxyRequest) respond(a *response) {
	switch a.outcome {
	case outcomeNotSent, outcomeNotReady:
		refuse(f.req, f.notSentRefusal())
	case outcomeOlderBuild:
		refuse(f.req, f.olderBuildRefusal(a.name))
	case outcomeConnBroken:
		refuse(f.req, unknownOutcomeRefusal(a.name, f.readOnly))
	default:
		f.servingRegionIndex = a.index
		f.recordResponseVector(a)
		f.forwardResponse(a)
		return
	}
	a.release()
}

// recordResponseVector records a response's version vector, to keep later reads monotonic. It skips responses about
// unique names, because their vector comes from the name's leader and not from the responding region.
func (f *proxyRequest) recordResponseVector(a *response) {
	owners := f.route.RunsInOwnerRegion() || f.atomic == atomicBatch && a.resp.StatusCode() == fasthttp.StatusConflict
	if v := a.versionVector(); v != nil && !owners {
		f.table.recordServedVector(a.destination, v)
	}
}

// notSentRefusal returns the error response for a request that no region accepted.
func (f *proxyRequest) notSentRefusal() refusal {
	if f.earlierWritesPending {
		return refusal{503, "busy", "Nothing was done: the condition cannot be checked until earlier writes in another region have ended. Repeat it after Retry-After seconds."}
	}
	if f.upstreamOverloaded {
		return refusal{503, "busy", "No region was asked: too many requests are in progress, or connecting took too long. Repeat it after Retry-After seconds."}
	}
	return f.noRegionRefusal()
}

func unknownOutcomeRefusal(region string, safeToRetry bool) refusal {
	return refusal{504, "unknown-outcome", "Region " + region + " did not respond in time, or its response was lost. " + retryAdvice(safeToRetry)}
}

// retryAdvice returns the advice for a client whose request has an unknown outcome.
func retryAdvice(safeToRetry bool) string {
	if safeToRetry {
		return "It was only a read: repeat it."
	}
	return "The request may or may not have had its effect: read the state before you repeat it."
}
