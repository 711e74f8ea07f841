package position

import (
	"math"
	"time"
)

const (
	// rateTimeConstant is the time constant of a movingRate: nearly all of the average comes from the last 10 s.
	rateTimeConstant = 5 * time.Second
	// minRateSeconds is the weighted observation time, in seconds, that a movingRate needs to give a result.
	minRateSeconds = 0.9
	// rateResetAfter is how long a log may make no progress before its measured rate is discarded.
	rateResetAfter = 2 * time.Second
	// unknownDuration marks an unknown estimate. GET /status shows it as -1 seconds.
	unknownDuration = -time.Second
	// maxEstimate is the longest catch-up time that is reported. A longer estimate is reported as unknown.
	maxEstimate = 24 * time.Hour
)

// movingRate is the exponentially weighted moving average of the rate at which a count rises.
type movingRate struct {
	count    uint64
	at       time.Time // when count was last observed; zero before the first time
	increase float64   // the weighted sum of the count's increases
	span     float64   // the weighted observation time, in seconds
}

func (s *movingRate) observe(count uint64, now time.Time) {
	if s.at.IsZero() || count < s.count {
		*s = movingRate{count: count, at: now}
		return
	}
	elapsed, keep, weight := now.Sub(s.at).Seconds(), 1.0, 1.0
	if elapsed > 0 {
		keep = math.Exp(-elapsed / rateTimeConstant.Seconds())
		weight = rateTimeConstant.Seconds() * (1 - keep) / elapsed // the mean weight over the elapsed interval
	}
	s.increase = s.increase*keep + float64(count-s.count)*weight
	s.span = s.span*keep + elapsed*weight
	s.count, s.at = count, now
}

// perSecond returns the rate at now, or 0 if it was observed for less than minRateSeconds.
func (s movingRate) perSecond(now time.Time) float64 {
	s.observe(s.count, now)
	if s.span < minRateSeconds {
		return 0
	}
	return s.increase / s.span
}

// logRates measures how many events per second are appended to a remote log, and how many are applied here.
type logRates struct {
	head, applied movingRate
	missing       headHistory // when this region learned of the entries that it lacks, by the monotonic clock
}

func (f *logRates) observe(head, applied uint64, now time.Time) {
	if head > f.head.count || f.head.at.IsZero() { // The log is assumed to have grown evenly since the last report.
		f.head.observe(head, now)
	}
	switch {
	case applied == f.applied.count && !f.applied.at.IsZero(): // Nothing new was applied. Skip the sample, so that the idle time keeps counting.
	case now.Sub(f.applied.at) > rateResetAfter:
		f.applied = movingRate{count: applied, at: now}
	default:
		f.applied.observe(applied, now)
	}
}

// applyRate returns the events applied per second, or 0 while the log makes no progress.
func (f *logRates) applyRate(now time.Time) float64 {
	if now.Sub(f.applied.at) > rateResetAfter {
		return 0
	}
	return f.applied.perSecond(now)
}

// timeToCatchUp estimates how long this region needs to apply a backlog of missing events while the log keeps growing.
// The growth is ignored for a backlog of under two seconds, because delayed status reports alone can cause such a
// backlog.
func (f *logRates) timeToCatchUp(missing uint64, now time.Time) time.Duration {
	applying := f.applyRate(now)
	if float64(missing) > 2*applying {
		applying -= f.head.perSecond(now)
	}
	return durationAtRate(missing, applying)
}

// durationAtRate returns how long n events take at perSecond, or unknownDuration.
func durationAtRate(n uint64, perSecond float64) time.Duration {
	switch seconds := float64(n) / perSecond; {
	case n == 0:
		return 0
	case perSecond <= 0 || seconds > maxEstimate.Seconds():
		return unknownDuration
	default:
		return time.Duration(seconds * float64(time.Second))
	}
}
