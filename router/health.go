package router

import "time"

// checkResult is the result of one health check.
type checkResult int

const (
	checkPassed     checkResult = iota
	checkNoResponse             // a timeout or a broken connection, possibly caused by the network alone
	checkRefused                // the region responded with an error, or its host refused the connection
)

// health is the state of a region that results from its health checks.
type health struct {
	ready                  bool
	notReadyReason         string    // why the region is not ready; empty while it is ready
	passStreak, failStreak int       // the number of consecutive passed and failed checks
	passingSince           time.Time // the start of the first of the consecutive passed checks
	lastCheck              time.Time // the start of the last check; zero before the first
}

const (
	unhealthyThreshold = 2 // this many consecutive checks without a response make a region not ready
	healthyThreshold   = 3 // this many consecutive passed checks make a region ready again
)

// afterCheck returns the region's health after one more check, which began at start. The very first check, an error
// response and a refused connection change readiness at once. Timeouts and successes must repeat several times, so that
// clients do not follow a flapping region.
func (h health) afterCheck(v checkResult, reason string, start time.Time) health {
	first := h.lastCheck.IsZero()
	h.lastCheck = start
	if v == checkPassed {
		if h.passStreak == 0 {
			h.passingSince = start
		}
		h.passStreak, h.failStreak = h.passStreak+1, 0
		if first || h.passStreak >= healthyThreshold {
			h.ready, h.notReadyReason = true, ""
		}
		return h
	}
	h.passStreak, h.failStreak = 0, h.failStreak+1
	if v == checkRefused || first || h.failStreak >= unhealthyThreshold {
		h.ready = false
	}
	if !h.ready {
		h.notReadyReason = reason
	}
	return h
}
