package measure

import (
	"maps"
	"time"
)

// targetTracker tracks the availability of one target endpoint, usually a router.
type targetTracker struct {
	name     string
	start    time.Time
	servedBy map[string]uint64 // number of responses from each region
	lastOK   time.Time
	gap      Gap
}

// Gap is a period without a successful response.
type Gap struct {
	Length time.Duration `json:"length_ns"`
	At     time.Duration `json:"at_ns"` // start of the outage, relative to the start of the run
}

func newTargetTracker(name string, start time.Time) *targetTracker {
	return &targetTracker{name: name, start: start, lastOK: start, servedBy: map[string]uint64{}}
}

func (p *targetTracker) add(outcome Outcome, servedBy string, done time.Time) {
	if servedBy != "" {
		p.servedBy[servedBy]++
	}
	if outcome != OK || done.Before(p.lastOK) {
		return
	}
	p.gap = p.gapUntil(done)
	p.lastOK = done
}

// gapUntil returns the longest period without a successful response, including the period from the last success until
// time t.
func (p *targetTracker) gapUntil(t time.Time) Gap {
	if length := t.Sub(p.lastOK); length > p.gap.Length {
		return Gap{Length: length, At: p.lastOK.Sub(p.start)}
	}
	return p.gap
}

func (p *targetTracker) report(end time.Time) TargetStats {
	return TargetStats{Name: p.name, ServedBy: maps.Clone(p.servedBy), LongestGap: p.gapUntil(end)}
}
