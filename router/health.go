package router

import "time"

// checkResult is the result of one health check.
type verdict int

const (
	good       verdict = iota
	unanswered         // a timeout or a broken connection, possibly caused by the network alone
	denied             // the region responded with an error, or its host refused the connection
)

// health is the state of a region that results from its health checks.
type health struct {
	ready        bool
	reason       string    // why the region is not ready; empty while it is ready
	rises, falls int       // the number of consecutive passed and failed checks
	risingSince  time.Time // the start of the first of the consecutive passed checks
	checked      time.Time // the start of the last check; zero before the first
}

const (
	fall = 2 // this many consecutive checks without a response make a region not ready
	rise = 3 // this many consecutive passed checks make a region ready again
)

// afterCheck returns the health after one more check, which began at start. A refusal and the very first check take
// effect at once. Timeouts and recoveries need several checks in a row, so that clients do not follow a flapping
// region.
func (h health) after(v verdict, reason string, start time.Time) health {
	first := h.checked.IsZero()
	h.checked = start
	if v == good {
		if h.rises == 0 {
			h.risingSince = start
		}
		h.rises, h.falls = h.rises+1, 0
		if first || h.rises >= rise {
			h.ready, h.reason = true, ""
		}
		return h
	}
	h.rises, h.falls = 0, h.falls+1
	if v == denied || first || h.falls >= fall {
		h.ready = false
	}
	if !h.ready {
		h.reason = reason
	}
	return h
}
