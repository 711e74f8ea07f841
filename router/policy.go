package router

import (
	"cmp"
	"net/http"
	"slices"
	"time"
)

// candidate holds the properties of a region on which the routing choice depends.
type candidate struct {
	ready    bool
	heldDown bool // a move of clients to the region was recently aborted
	drained  bool
	cost     time.Duration // the distance to the region, according to the Policy
}

// chooseRegion returns the index of the nearest ready region that is not in tried, or -1. Drained regions rank after
// the others. Held-down regions rank last, because they lag behind what clients have seen.
func chooseRegion(regions []candidate, tried []int) int {
	best := -1
	for i, r := range regions {
		if !r.ready || slices.Contains(tried, i) {
			continue
		}
		if best < 0 || r.betterThan(regions[best]) {
			best = i
		}
	}
	return best
}

func (v candidate) betterThan(than candidate) bool {
	return cmp.Or(cmp.Compare(v.rank(), than.rank()), cmp.Compare(v.cost, than.cost)) < 0
}

func (v candidate) rank() int {
	switch {
	case v.heldDown:
		return 2
	case v.drained:
		return 1
	}
	return 0
}

// Policy selects how the distance to a region is determined.
type Policy string

const (
	// Static uses the distances in the topology.
	Static Policy = "static"
	// Measured uses the round-trip times of health checks.
	Measured Policy = "measured"
)

// smoothRTT returns the smoothed round-trip time after the sample next, as in RFC 6298.
func smoothRTT(before, next time.Duration) time.Duration {
	if before == 0 {
		return next
	}
	return before + (next-before)/8
}

// switchMargin returns how much nearer than the current region another region must be before clients move. This
// prevents flapping between two equally distant regions.
func switchMargin(cost time.Duration) time.Duration { return cost/4 + 5*time.Millisecond }

// outcome is how one attempt at one region ended. Of two attempts, the client gets the result with the higher outcome.
type outcome int

const (
	outcomeNotSent           outcome = iota // nothing of the request was sent: no effect
	outcomeNotReady                         // 503 not-ready: no effect
	outcomeOlderBuild                       // not sent, because the region's build would misinterpret it: no effect
	outcomeNotCaughtUp                      // 503 not-caught-up: no effect
	outcomeUnavailable                      // any other 503 of a region, except the problem "reserved": no effect
	outcomeEscrowUnavailable                // 503 rights-away, the region's share of a stock is too small: no effect, and the region is healthy
	outcomeGatewayTimeout                   // 504: the request may have taken effect
	outcomeBroken                           // a lost connection or a timeout: the request may have taken effect
	outcomeFinal
)

var outcomeNames = [...]string{
	outcomeNotSent: "refused", outcomeNotReady: "not_ready", outcomeOlderBuild: "older_build", outcomeNotCaughtUp: "not_caught_up", outcomeUnavailable: "unavailable",
	outcomeEscrowUnavailable: "rights_away", outcomeGatewayTimeout: "uncertain", outcomeBroken: "broken", outcomeFinal: "answered",
}

func (o outcome) String() string { return outcomeNames[o] }

// mayRetry reports whether a request whose attempt ended with o may be sent to another region. After an error response,
// only one more region is tried, because the cause is often global: a handle whose owner is unreachable is unavailable
// everywhere.
func mayRetry(o outcome, safe bool, errorResponses int) bool {
	switch o {
	case outcomeNotSent, outcomeNotReady, outcomeOlderBuild:
		return true
	case outcomeNotCaughtUp, outcomeUnavailable, outcomeEscrowUnavailable:
		return errorResponses == 0
	case outcomeGatewayTimeout:
		return safe && errorResponses == 0
	case outcomeBroken:
		return safe
	}
	return false
}

// isReadOnly reports whether a request changes nothing, and so may be sent to several regions. An Idempotency-Key does
// not allow that for a write, because regions do not share their keys.
func isReadOnly(method []byte, path string) bool {
	return string(method) == http.MethodGet || string(method) == http.MethodHead || path == "/read" || path == "/erasures/preview"
}
