package position

import (
	"math"
	"time"
)

const (
	// rateTimeConstant is the time constant of a movingRate: nearly all of the average comes from the last 10 s.
	rateTimeConstant = 5 * time.Second
	// minObservationSeconds is how long a movingRate must observe its count before it reports a rate.
	minObservationSeconds = 0.9
	// rateIdleTimeout is how long a log may make no progress before its measured rate is discarded.
	rateIdleTimeout = 2 * time.Second
	// unknownDuration marks an unknown estimate. GET /status shows it as -1 seconds.
	unknownDuration = -time.Second
	// maxEstimatedDuration is the longest catch-up time that is reported. A longer estimate is reported as unknown.
	maxEstimatedDuration = 24 * time.Hour
)

// movingRate is the exponentially weighted moving average of the rate at which a count rises.
type movingRate struct {
	lastCount        uint64
	observedAt       time.Time // when count was last observed; zero before the first time
	weightedIncrease float64   // the sum of the count's increases, with exponential decay
	weightedSeconds  float64   // the seconds observed, with exponential decay
}

func (s *movingRate) observe(count uint64, now time.Time) {
	if s.observedAt.IsZero() || count < s.lastCount {
		*s = movingRate{lastCount: count, observedAt: now}
		return
	}
	elapsed, keep, weight := now.Sub(s.observedAt).Seconds(), 1.0, 1.0
	if elapsed > 0 {
		keep = math.Exp(-elapsed / rateTimeConstant.Seconds())
		weight = rateTimeConstant.Seconds() * (1 - keep) / elapsed // the mean weight over the elapsed interval
	}
	s.weightedIncrease = s.weightedIncrease*keep + float64(count-s.lastCount)*weight
	s.weightedSeconds = s.weightedSeconds*keep + elapsed*weight
	s.lastCount, s.observedAt = count, now
}

// perSecond returns the rate at now, or 0 if it was observed for less than minObservationSeconds.
func (s movingRate) perSecond(now time.Time) float64 {
	s.observe(s.lastCount, now)
	if s.weightedSeconds < minObservationSeconds {
		return 0
	}
	return s.weightedIncrease / s.weightedSeconds
}

// logRates measures how many events per second are appended to a remote log, and how many are applied here.
type logRates struct {
	appendedEvents, appliedEvents movingRate
	unappliedHeads                logHeadHistory // when this region learned of the entries that it lacks, by the monotonic clock
}

func (f *logRates) observe(head, applied uint64, now time.Time) {
	if head > f.appendedEvents.lastCount || f.appendedEvents.observedAt.IsZero() { // Sample only growth, so that it is averaged over the time between two reports.
		f.appendedEvents.observe(head, now)
	}
	switch {
	case applied == f.appliedEvents.lastCount && !f.appliedEvents.observedAt.IsZero(): // Nothing new was applied. Skip the sample, so that the idle time keeps counting.
	case now.Sub(f.appliedEvents.observedAt) > rateIdleTimeout:
		f.appliedEvents = movingRate{lastCount: applied, observedAt: now}
	default:
		f.appliedEvents.observe(applied, now)
	}
}

// applyRate returns the events applied per second, or 0 while the log makes no progress.
func (f *logRates) applyRate(now time.Time) float64 {
	if now.Sub(f.appliedEvents.observedAt) > rateIdleTimeout {
		return 0
	}
	return f.appliedEvents.perSecond(now)
}

// timeToCatchUp estimates how long applying the missing events takes while the log keeps growing. It ignores the growth
// if the backlog is under two seconds, which may be mere reporting delay.
func (f *logRates) timeToCatchUp(missing uint64, now time.Time) time.Duration {
	applying := f.applyRate(now)
	if float64(missing) > 2*applying {
		applying -= f.appendedEvents.perSecond(now)
	}
	return durationAtRate(missing, applying)
}

// durationAtRate returns how long n events take at perSecond, or unknownDuration.
func durationAtRate(n uint64, perSecond float64) time.Duration {
	switch seconds := float64(n) / perSecond; {
	case n == 0:
		return 0
	case perSecond <= 0 || seconds > maxEstimatedDuration.Seconds():
		return unknownDuration
	default:
		return time.Duration(seconds * float64(time.Second))
	}
}
