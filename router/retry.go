package router

import (
	"encoding/json"
	"time"

	"github.com/valyala/fasthttp"
)

// tryRegions tries one region after another until an attempt may not be retried. It returns the best response, or nil
// if no region could be tried.
func (f *proxyRequest) tryRegions() *response {
	var best *response
	var minTimeLeft time.Duration
	for {
		t, ok := f.table.pickRegion(f.preferredRegion, f.triedRegions)
		if !ok {
			return best
		}
		if t.name != f.cfg.Region && f.bodyHasPinnedKey() {
			f.restrictToOwnRegion()
			continue
		}
		if f.wouldViolateResidency(t.name) {
			f.triedRegions = append(f.triedRegions, t.index)
			continue
		}
		if !f.beginWrite(&t) {
			return best
		}
		if t.stale && f.mayIgnoreRouterVector() {
			t.minVector = nil // The region cannot catch up, and its pinned records do not depend on that.
		}
		t.shortVectorWait = best != nil && best.outcome == outcomeNotCaughtUp && !f.hasRequestedWait
		f.sendBy = latestSendTime(f.attemptDeadline(), minTimeLeft)
		a := f.attempt(t)
		ended := a.outcome
		again := mayRetry(ended, f.readOnly, f.errorResponseCount) || f.commitsAtMostOnce && ended == outcomeConnBroken
		if ended == outcomeEscrowUnavailable {
			f.preferredRegion, again = parseProblem(a.bufferedBody).Region, again && !f.clientRestrictsRegion()
		}
		again = again && !f.staysWithBusyRegion(a) && (ended != outcomeNotCaughtUp || f.preferRegionWithWrites(a))
		best = f.selectResponse(best, a)
		if minTimeLeft = f.minTimeForRetry(ended); !again || time.Until(f.deadline) < minTimeLeft {
			return best
		}
		f.metrics.retries[ended].Inc()
		f.triedRegions = append(f.triedRegions, t.index)
		switch ended {
		case outcomeNotCaughtUp, outcomeUnavailable, outcomeEscrowUnavailable, outcomeGatewayTimeout:
			f.errorResponseCount++
		}
	}
}

// preferRegionWithWrites reports whether another region may serve a request after the problem not-caught-up. If the
// problem names unreachable regions, only they have the missing writes, and the router may still reach one.
func (f *proxyRequest) preferRegionWithWrites(a *response) bool {
	var problem struct{ Unreachable []string }
	_ = json.Unmarshal(a.bufferedBody, &problem) // classify has parsed it before.
	for _, name := range problem.Unreachable {
		if t, ok := f.table.pickRegion(name, f.triedRegions); ok && t.name == name {
			f.preferredRegion = name
			return true
		}
	}
	// The missing writes may be those that only the router requires, or the client may want to wait in any case.
	return problem.Unreachable == nil || a.minVector != nil || f.hasRequestedWait
}

// staysWithBusyRegion reports whether a conditional write was refused by a region that may still serve other clients.
// Each region checks conditions by itself, so a second one could accept the write although the record has changed.
func (f *proxyRequest) staysWithBusyRegion(a *response) bool {
	if a.refusedAsStale() && !f.table.isCurrentRegion(a.index) {
		return false
	}
	busy := a.outcome == outcomeUnavailable && a.resp.StatusCode() == fasthttp.StatusServiceUnavailable || a.outcome == outcomeNotSent && f.upstreamOverloaded
	return busy && f.isConditionalWrite()
}

// latestSendTime returns until when an attempt that begins now may wait for a connection, a handshake or a processor. That
// is at most a third of the remaining time, because a request that is sent later would probably time out.
func latestSendTime(deadline time.Time, minTimeLeft time.Duration) time.Time {
	return deadline.Add(-max(minTimeLeft, time.Until(deadline)*2/3))
}

// minTimeForRetry returns how much time must remain when a retry is sent. A write that is retried too late would time
// out, which turns a definite refusal into an unknown outcome. In an overloaded router, a late read would time out too.
func (f *proxyRequest) minTimeForRetry(lastOutcome attemptOutcome) time.Duration {
	switch {
	case lastOutcome == outcomeUnavailable && !f.readOnly, lastOutcome == outcomeNotSent && f.upstreamOverloaded:
		return f.cfg.Timeout * 2 / 3
	case lastOutcome == outcomeEscrowUnavailable: // the next region may also have to wait for stock units from its peers
		return f.cfg.Timeout*2/3 + f.clientRequestedWait
	}
	return 0
}

// clientRestrictsRegion reports whether the client has restricted the request to one region with X-Only-Region.
func (f *proxyRequest) clientRestrictsRegion() bool {
	return len(f.req.Request.Header.Peek("X-Only-Region")) > 0
}

// selectResponse chooses between the best response so far and a new one, and releases the other. If an earlier attempt
// may have committed the write, the new response is chosen only if it resolves that uncertainty.
func (f *proxyRequest) selectResponse(best, a *response) *response {
	if !f.commitsAtMostOnce || best == nil || best.outcome != outcomeConnBroken {
		return betterResponse(best, a)
	}
	if a.outcome != outcomeFinal || !a.resolvesUnknownOutcome() {
		a.release()
		return best
	}
	f.req.Response.Header.Set("X-Repeated", "true")
	return betterResponse(best, a)
}

// betterResponse returns the response whose outcome has the higher priority, or the earlier response on a tie. It
// releases the other response.
func betterResponse(best, a *response) *response {
	if best == nil {
		return a
	}
	if best.outcome >= a.outcome {
		best, a = a, best
	}
	best.release()
	return a
}
