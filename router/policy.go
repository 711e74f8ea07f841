package router

import (
	"cmp"
	"net/http"
	"slices"
	"time"
)

// view is what the choice of a region depends on.
type view struct {
	ready   bool
	held    bool // a move to it was called off a moment ago
	drained bool
	cost    time.Duration // distance, by the policy
}

// choose returns the index of the nearest ready region that was not tried, or -1. Drained regions
// come after the others, and held ones last: they are behind what clients have seen.
func choose(regions []view, tried []int) int {
	best := -1
	for i, r := range regions {
		if !r.ready || slices.Contains(tried, i) {
			continue
		}
		if best < 0 || r.nearer(regions[best]) {
			best = i
		}
	}
	return best
}

func (v view) nearer(than view) bool {
	return cmp.Or(cmp.Compare(v.rank(), than.rank()), cmp.Compare(v.cost, than.cost)) < 0
}

func (v view) rank() int {
	switch {
	case v.held:
		return 2
	case v.drained:
		return 1
	}
	return 0
}

// Policy is what tells how far away a region is.
type Policy string

const (
	// Static goes by the distances of the topology.
	Static Policy = "static"
	// Measured goes by the round trips of the checks.
	Measured Policy = "measured"
)

// smooth is the smoothed round trip of RFC 6298.
func smooth(before, next time.Duration) time.Duration {
	if before == 0 {
		return next
	}
	return before + (next-before)/8
}

// stay is how much nearer than the current region another one must be, so that clients do not
// move to and fro between two at the same distance.
func stay(cost time.Duration) time.Duration { return cost/4 + 5*time.Millisecond }

// outcome is how one attempt at one region ended. Of two attempts, the client gets the answer with
// the higher outcome.
type outcome int

const (
	refused     outcome = iota // nothing of the request was sent: no effect
	notReady                   // 503 not-ready: no effect
	older                      // not sent, as the region's build would misread it: no effect
	behind                     // 503 not-caught-up: no effect
	unavailable                // any other 503 of a region, but reserved: no effect
	noRights                   // 503 rights-away: no effect, and the region is well
	uncertain                  // 504: it may have had its effect
	broken                     // connection lost, or no answer in time: likewise
	answered
)

var outcomeNames = [...]string{
	refused: "refused", notReady: "not_ready", older: "older_build", behind: "not_caught_up", unavailable: "unavailable",
	noRights: "rights_away", uncertain: "uncertain", broken: "broken", answered: "answered",
}

func (o outcome) String() string { return outcomeNames[o] }

// mayRepeat reports whether a request that ended so may be sent to another region.
// After a region's own answer only one other is asked: a handle whose owner is away is unavailable
// everywhere.
func mayRepeat(o outcome, safe bool, asked int) bool {
	switch o {
	case refused, notReady, older:
		return true
	case behind, unavailable, noRights:
		return asked == 0
	case uncertain:
		return safe && asked == 0
	case broken:
		return safe
	}
	return false
}

// isSafe reports whether sending a request twice is the same as sending it once.
// An Idempotency-Key does not make it so: each region remembers its own.
func isSafe(method []byte, path string) bool {
	return string(method) == http.MethodGet || string(method) == http.MethodHead || path == "/read" || path == "/erasures/preview"
}
