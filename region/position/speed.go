package position

import (
	"math"
	"time"
)

const (
	// rateTimeConstant is the time constant of a movingRate: nearly all of the average comes from the last 10 s.
	memory = 5 * time.Second
	// minRateSeconds is the weighted observation time, in seconds, that a movingRate needs to give a result.
	enough = 0.9
	// rateResetAfter is how long a log may make no progress before its measured rate is discarded.
	standstill = 2 * time.Second
	// unknownDuration marks an unknown estimate. GET /status shows it as -1 seconds.
	unknown = -time.Second
	// maxEstimate is the longest duration that is predicted.
	horizon = 24 * time.Hour
)

// movingRate is the exponentially weighted moving average of the rate at which a count rises.
type speed struct {
	count uint64
	at    time.Time // when count was last observed; zero before the first time
	risen float64   // the weighted sum of the count's increases
	span  float64   // the weighted observation time, in seconds
}

func (s *speed) observe(count uint64, now time.Time) {
	if s.at.IsZero() || count < s.count {
		*s = speed{count: count, at: now}
		return
	}
	elapsed, keep, weight := now.Sub(s.at).Seconds(), 1.0, 1.0
	if elapsed > 0 {
		keep = math.Exp(-elapsed / memory.Seconds())
		weight = memory.Seconds() * (1 - keep) / elapsed // the mean weight over the elapsed interval
	}
	s.risen = s.risen*keep + float64(count-s.count)*weight
	s.span = s.span*keep + elapsed*weight
	s.count, s.at = count, now
}

// perSecond returns the rate at now, or 0 if it was observed for less than minRateSeconds.
func (s speed) perSecond(now time.Time) float64 {
	s.observe(s.count, now)
	if s.span < enough {
		return 0
	}
	return s.risen / s.span
}

// logRates measures how many events per second are appended to a remote log, and how many are applied here.
type flow struct {
	head, applied speed
	missing       marks // when this region learned of the entries that it lacks, by the monotonic clock
}

func (f *flow) observe(head, applied uint64, now time.Time) {
	if head > f.head.count || f.head.at.IsZero() { // The log is assumed to have grown evenly since the last report.
		f.head.observe(head, now)
	}
	switch {
	case applied == f.applied.count && !f.applied.at.IsZero(): // Without progress, keep the time of the last progress.
	case now.Sub(f.applied.at) > standstill:
		f.applied = speed{count: applied, at: now}
	default:
		f.applied.observe(applied, now)
	}
}

// applyRate returns the events applied per second, or 0 while the log makes no progress.
func (f *flow) applying(now time.Time) float64 {
	if now.Sub(f.applied.at) > standstill {
		return 0
	}
	return f.applied.perSecond(now)
}

// timeToCatchUp estimates how long it takes until no events are missing. It subtracts the log's growth from the apply
// rate, except for a backlog of under two seconds, which reporting delays alone can cause.
func (f *flow) left(missing uint64, now time.Time) time.Duration {
	applying := f.applying(now)
	if float64(missing) > 2*applying {
		applying -= f.head.perSecond(now)
	}
	return lasting(missing, applying)
}

// durationAtRate returns how long n events take at perSecond, or unknownDuration.
func lasting(n uint64, perSecond float64) time.Duration {
	switch seconds := float64(n) / perSecond; {
	case n == 0:
		return 0
	case perSecond <= 0 || seconds > horizon.Seconds():
		return unknown
	default:
		return time.Duration(seconds * float64(time.Second))
	}
}
