package position

import (
	"math"
	"time"
)

const (
	// memory is the time constant of a speed: nearly all of it comes from the last 10 s.
	memory = 5 * time.Second
	// enough is the weighted time, in seconds, from which a speed is known: about a second.
	enough = 0.9
	// standstill is how long a log may rest before its earlier speed is discarded.
	standstill = 2 * time.Second
	// unknown is -1 in seconds, as it is shown.
	unknown = -time.Second
	// horizon is the longest time that is predicted.
	horizon = 24 * time.Hour
)

// speed is how fast a count rises: an average that weighs an interval of a time ago
// by e^(-ago/memory).
type speed struct {
	count uint64
	at    time.Time // when count was last observed; zero before the first time
	risen float64   // weighted
	span  float64   // weighted, in seconds
}

func (s *speed) observe(count uint64, now time.Time) {
	if s.at.IsZero() || count < s.count {
		*s = speed{count: count, at: now}
		return
	}
	elapsed, keep, weight := now.Sub(s.at).Seconds(), 1.0, 1.0
	if elapsed > 0 {
		keep = math.Exp(-elapsed / memory.Seconds())
		weight = memory.Seconds() * (1 - keep) / elapsed // the interval's mean
	}
	s.risen = s.risen*keep + float64(count-s.count)*weight
	s.span = s.span*keep + elapsed*weight
	s.count, s.at = count, now
}

// perSecond is the speed up to now; 0 if too little was observed.
func (s speed) perSecond(now time.Time) float64 {
	s.observe(s.count, now)
	if s.span < enough {
		return 0
	}
	return s.risen / s.span
}

// flow is how fast a log grows and is applied here, in events.
type flow struct {
	head, applied speed
	missing       marks // when this region learned of the entries that it lacks, by the monotonic clock
}

func (f *flow) observe(head, applied uint64, now time.Time) {
	if head > f.head.count || f.head.at.IsZero() { // it grew evenly since the last report
		f.head.observe(head, now)
	}
	switch {
	case applied == f.applied.count && !f.applied.at.IsZero(): // at stays when it last moved
	case now.Sub(f.applied.at) > standstill:
		f.applied = speed{count: applied, at: now}
	default:
		f.applied.observe(applied, now)
	}
}

// applying is the events applied a second; 0 while the log stands still.
func (f *flow) applying(now time.Time) float64 {
	if now.Sub(f.applied.at) > standstill {
		return 0
	}
	return f.applied.perSecond(now)
}

// left predicts when nothing will be missing. Events of the last two seconds are always on
// their way, since a peer reports what it writes later: for so few the log's growth does not count.
func (f *flow) left(missing uint64, now time.Time) time.Duration {
	applying := f.applying(now)
	if float64(missing) > 2*applying {
		applying -= f.head.perSecond(now)
	}
	return lasting(missing, applying)
}

// lasting is how long n events take at a speed.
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
