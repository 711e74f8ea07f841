package position

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
)

// peerClock estimates a peer's clock as NTP does, from the exchange with the smallest possible error (RFC 5905,
// section 10). The estimate advances with the monotonic clock, so a step of this region's clock does not change it.
type peerClock struct {
	estimatedTime time.Time     // the estimated reading of the peer's clock
	estimatedAt   time.Time     // the local time at which the peer's clock was estimated, or zero if there is no estimate
	sampleRTT     time.Duration // the round trip of the exchange from which the estimate is

	rtt           time.Duration // the shortest recent round trip, by which peers are ranked
	rttMeasuredAt time.Time
}

// rttMaxAge is how long the shortest round trip is preferred to newer, longer ones.
const rttMaxAge = time.Minute

// maxClockDrift is the rate at which two clocks are assumed to drift apart, in seconds per second. It is the largest
// frequency error that NTP corrects.
const maxClockDrift = 500e-6

// maxError returns by how much the estimate may be wrong by now.
func (c *peerClock) maxError() time.Duration {
	return c.sampleRTT/2 + time.Duration(maxClockDrift*float64(time.Since(c.estimatedAt)))
}

// updateEstimate updates the clock estimate from the peer's status report r. received is the report's arrival time on this
// region's clock. A sample replaces the estimate if its possible error, half of its round trip, is no larger. A sample
// that contradicts the estimate replaces it too, because the peer's clock must have jumped.
func (c *peerClock) updateEstimate(r region.Report, self string, received time.Time) {
	rtt, ok := roundTripOf(r, self, received)
	if !ok {
		return
	}
	if rtt <= c.rtt || time.Since(c.rttMeasuredAt) >= rttMaxAge {
		c.rtt, c.rttMeasuredAt = rtt, time.Now()
	}
	theirs := r.SentAt.Round(0).Add(rtt / 2)
	stepped := c.offsetFrom(theirs, time.Now()).Abs() > rtt/2+c.maxError()
	if c.estimatedAt.IsZero() || rtt/2 <= c.maxError() || stepped {
		c.estimatedTime, c.estimatedAt, c.sampleRTT = theirs, time.Now(), rtt
	}
}

// roundTripOf returns the round trip from this region's last report to the peer's report r, and whether r shows one.
func roundTripOf(r region.Report, self string, received time.Time) (rtt time.Duration, ok bool) {
	echo := r.Echoes[self]
	rtt = received.Sub(echo.SentAt) - r.SentAt.Sub(echo.ReceivedAt)
	return rtt, !echo.SentAt.IsZero() && rtt >= 0
}

// offsetFrom returns how far the peer's clock was ahead of otherClock at the given instant, or 0 if unknown.
func (c *peerClock) offsetFrom(otherClock, at time.Time) time.Duration {
	if c.estimatedAt.IsZero() {
		return 0
	}
	return c.estimatedTime.Add(at.Sub(c.estimatedAt)).Sub(otherClock)
}

func (v View) clockOffset(p *peer) time.Duration {
	return p.clock.offsetFrom(v.regionClockNow, v.monotonicNow)
}

// ClockOffset estimates how far a peer's clock is ahead of this region's; 0 if unknown.
func (v View) ClockOffset(name string) time.Duration {
	if p := v.peer(name); p != nil {
		return v.clockOffset(p)
	}
	return 0
}

// ClockAheadOfMedian returns how far this region's clock is ahead of the median of all regions' clocks. With an even number of
// clocks it uses the lower median. It returns 0 while no peer's clock is known.
func (v View) ClockAheadOfMedian() time.Duration {
	lower, _ := v.medianClockOffsets()
	return -lower
}

// ClockUncertainty returns how far the upper median of the clocks is ahead of the lower one. It is 0 if the number of
// known clocks is odd, or if the two agree within maxClockEstimateError.
func (v View) ClockUncertainty() time.Duration {
	if lower, upper := v.medianClockOffsets(); upper-lower > maxClockEstimateError {
		return upper - lower
	}
	return 0
}

func (v View) medianClockOffsets() (lower, upper time.Duration) {
	clocks := make([]time.Duration, 1, 8)
	for _, p := range v.peers {
		if !p.clock.estimatedAt.IsZero() {
			clocks = append(clocks, v.clockOffset(p))
		}
	}
	slices.Sort(clocks)
	return clocks[(len(clocks)-1)/2], clocks[len(clocks)/2]
}

// maxClockEstimateError bounds the error that an asymmetric network path causes in the estimate of a peer's clock.
const maxClockEstimateError = 50 * time.Millisecond

// MedianClockTime returns the median of all regions' clocks, which determines when records expire. It returns the local
// time if that is within maxClockEstimateError, so that jitter in the estimate cannot revive an expired record.
func (v View) MedianClockTime() time.Time {
	if lead := v.ClockAheadOfMedian(); lead.Abs() > maxClockEstimateError {
		return v.regionClockNow.Add(-lead)
	}
	return v.regionClockNow
}

// SlowestClockTime returns a time that has already passed on the clock of every region.
func (v View) SlowestClockTime() time.Time {
	past := v.regionClockNow
	for _, p := range v.peers {
		if p.lastReport.SentAt.Before(past) {
			past = p.lastReport.SentAt
		}
	}
	return past
}
