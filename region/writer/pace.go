package writer

import (
	"sync/atomic"
	"time"
)

// maxCPUPerEvent is the most processor time that one event is assumed to take in a transaction. Any further elapsed
// time counts as waiting, mostly for the disk.
const maxCPUPerEvent = 100 * time.Microsecond

// estimateCPUTime estimates the processor time of a transaction from its start, its end and its number of events.
func estimateCPUTime(start, end time.Time, events int) time.Duration {
	return min(end.Sub(start), time.Duration(events)*maxCPUPerEvent)
}

// groupWindow is how long after the start of a short group commit the writer stops waiting for that commit's clients.
const groupWindow = 2 * time.Millisecond

// groupPacer decides when the next group commit starts. A client that has received a response often sends its next
// write at once, and a commit that waits for it saves a transaction. So the writer pauses until as many requests have
// arrived as the last commit served, or until a deadline. A single client therefore never waits.
type groupPacer struct {
	expectedRequests atomic.Int64  // how many more requests end the pause
	allArrived       chan struct{} // wakes the writer when the last of them arrives

	// Only the writer's goroutine uses these fields.
	notBefore, deadline time.Time
}

// expect begins to count arriving requests. It must be called before the responses of a commit are sent.
func (p *groupPacer) expect(requests int) { p.expectedRequests.Store(int64(requests)) }

// countArrival records that a request was queued. Any goroutine may call it.
func (p *groupPacer) countArrival() {
	if p.expectedRequests.Add(-1) == 0 {
		select {
		case p.allArrived <- struct{}{}:
		default:
		}
	}
}

// schedule sets the limits of the pause after a commit. The pause may be as long as the commit's processor time, so
// that commits become fewer and larger under load.
func (p *groupPacer) schedule(start, end time.Time, minInterval time.Duration, writes int) {
	took := end.Sub(start)
	p.notBefore = start.Add(max(minInterval, took))
	p.deadline = start.Add(max(minInterval, groupWindow, took+estimateCPUTime(start, end, writes)))
}

// nextCommitAt returns the earliest start of the next group commit.
func (p *groupPacer) nextCommitAt() time.Time {
	if p.expectedRequests.Load() > 0 {
		return p.deadline
	}
	return p.notBefore
}

// nextMergeAt returns the earliest start of the next merge of peers' entries. Client writes are more urgent, so the
// pause is normally up to twice the last merge's CPU time.
//
// A region that is catching up pauses only for waiting writes. Merges then get two thirds of
// the time, which is the peers' share of the writes among three regions.
func nextMergeAt(start, end time.Time, minInterval time.Duration, events int, catchingUp, writeWaits bool) time.Time {
	took, busy := end.Sub(start), estimateCPUTime(start, end, events)
	switch {
	case !catchingUp:
		return start.Add(max(minInterval, took+min(2*busy, busy+minInterval)))
	case writeWaits:
		return end.Add(took / 2)
	default:
		return end
	}
}
