package router

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region/contract"
)

// candidateRegion holds the properties of a region on which the routing choice depends.
type candidateRegion struct {
	ready         bool
	avoidedForLag bool // the region is temporarily avoided because of replication lag
	stale         bool // the region cannot merge its peers' writes
	drained       bool
	effectiveRTT  time.Duration // the round-trip time to the region: configured or measured, depending on the Policy
}

// chooseRegion returns the index of the nearest ready region that has not been tried, or -1. Drained regions rank below
// all normal ones, stale regions below those, and regions with recent replication lag rank last.
func chooseRegion(regions []candidateRegion, tried []int) int {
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

func (v candidateRegion) betterThan(than candidateRegion) bool {
	return cmp.Or(cmp.Compare(v.rank(), than.rank()), cmp.Compare(v.effectiveRTT, than.effectiveRTT)) < 0
}

func (v candidateRegion) rank() int {
	switch {
	case v.avoidedForLag:
		return 4
	case v.stale && v.drained:
		return 3
	case v.stale:
		return 2
	case v.drained:
		return 1
	}
	return 0
}

// Policy selects how the distance to a region is determined.
type Policy string

const (
	// StaticDistance ranks regions by the round-trip times configured in the topology.
	StaticDistance Policy = "static"
	// MeasuredDistance ranks regions by the round-trip times of health checks.
	MeasuredDistance Policy = "measured"
)

// smoothRTT returns the moving average of the round-trip time after one more sample, as in RFC 6298.
func smoothRTT(average, sample time.Duration) time.Duration {
	if average == 0 {
		return sample
	}
	return average + (sample-average)/8
}

// hysteresisMargin returns how much nearer than the current region another region must be before clients move. This
// prevents flapping between two equally distant regions.
func hysteresisMargin(rtt time.Duration) time.Duration { return rtt/4 + 5*time.Millisecond }

// attemptOutcome is how one attempt at one region ended. The values are ordered by priority: after several attempts,
// the client gets the result with the greatest value.
type attemptOutcome int

const (
	outcomeNotSent           attemptOutcome = iota // nothing of the request was sent: no effect
	outcomeNotReady                                // 503, the region is not ready; the request had no effect
	outcomeOlderBuild                              // the request was not sent, because the region's older build would misinterpret it
	outcomeNoIndex                                 // 404, the region is healthy but lacks the index
	outcomeIndexBuilding                           // 503, the region is healthy but is still building the index
	outcomeNotCaughtUp                             // 503, the region is behind the required version vector; the request had no effect
	outcomeUnavailable                             // 503 for another reason that may be specific to the region; the request had no effect
	outcomeEscrowUnavailable                       // 503, the region is healthy but holds too few stock units; the request had no effect
	outcomeGatewayTimeout                          // 504: the request may have taken effect
	outcomeConnBroken                              // a lost connection or a timeout: the request may have taken effect
	outcomeFinal
)

var outcomeNames = [...]string{
	outcomeNotSent: "refused", outcomeNotReady: "not_ready", outcomeOlderBuild: "older_build", outcomeNotCaughtUp: "not_caught_up", outcomeUnavailable: "unavailable",
	outcomeNoIndex: "no_index", outcomeIndexBuilding: "index_building",
	outcomeEscrowUnavailable: "rights_away", outcomeGatewayTimeout: "uncertain", outcomeConnBroken: "broken", outcomeFinal: "answered",
}

func (o attemptOutcome) String() string { return outcomeNames[o] }

// mayRetry reports whether a request may be sent to another region after the given outcome. An error response is
// retried only once, because its cause often affects all regions.
func mayRetry(o attemptOutcome, safeToRetry bool, errorResponses int) bool {
	switch o {
	case outcomeNotSent, outcomeNotReady, outcomeOlderBuild, outcomeNoIndex, outcomeIndexBuilding:
		return true
	case outcomeNotCaughtUp, outcomeUnavailable, outcomeEscrowUnavailable:
		return errorResponses == 0
	case outcomeGatewayTimeout:
		return safeToRetry && errorResponses == 0
	case outcomeConnBroken:
		return safeToRetry
	}
	return false
}

// isReadOnly reports whether a request changes nothing, and so may be sent to several regions.
func isReadOnly(method []byte, route *contract.Route) bool {
	return string(method) == http.MethodGet || string(method) == http.MethodHead || route.Kind == contract.ReadWithBody
}
