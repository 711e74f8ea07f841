package measure

import (
	"maps"
	"time"
)

// availabilityTracker tracks the availability of one target endpoint, usually a router.
type availabilityTracker struct {
	name              string
	runStart          time.Time
	responsesByRegion map[string]uint64 // number of responses from each region
	lastSuccessAt     time.Time
	longestOutage     Outage
}

// Outage is a period without a successful response.
type Outage struct {
	Length      time.Duration `json:"length_ns"`
	StartOffset time.Duration `json:"at_ns"` // start of the outage, relative to the start of the run
}

func newAvailabilityTracker(name string, start time.Time) *availabilityTracker {
	return &availabilityTracker{name: name, runStart: start, lastSuccessAt: start, responsesByRegion: map[string]uint64{}}
}

func (p *availabilityTracker) add(outcome Outcome, servedBy string, done time.Time) {
	if servedBy != "" {
		p.responsesByRegion[servedBy]++
	}
	if outcome != OK || done.Before(p.lastSuccessAt) {
		return
	}
	p.longestOutage = p.longestOutageUntil(done)
	p.lastSuccessAt = done
}

// longestOutageUntil returns the longest period without a successful response, including the period from the last success until
// time t.
func (p *availabilityTracker) longestOutageUntil(t time.Time) Outage {
	if length := t.Sub(p.lastSuccessAt); length > p.longestOutage.Length {
		return Outage{Length: length, StartOffset: p.lastSuccessAt.Sub(p.runStart)}
	}
	return p.longestOutage
}

func (p *availabilityTracker) summarize(end time.Time) TargetStats {
	return TargetStats{Name: p.name, ResponsesByRegion: maps.Clone(p.responsesByRegion), LongestOutage: p.longestOutageUntil(end)}
}
