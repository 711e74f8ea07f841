package writer

import "time"

// maxCPUPerEvent is the most processor time that one event is assumed to take in a transaction. Any further elapsed
// time counts as waiting, mostly for the disk.
const maxCPUPerEvent = 100 * time.Microsecond

// estimateCPUTime estimates the processor time of a transaction from its start, its end and its number of events.
func estimateCPUTime(start, end time.Time, events int) time.Duration {
	return min(end.Sub(start), time.Duration(events)*maxCPUPerEvent)
}

// nextGroupCommitAt returns the earliest start of the next group commit, given the start, end and number of writes of the
// last one. The writer pauses for as long as the last commit used the processor, so that on a busy machine commits
// become fewer and larger.
func nextGroupCommitAt(start, end time.Time, pace time.Duration, writes int) time.Time {
	return start.Add(max(pace, end.Sub(start)+estimateCPUTime(start, end, writes)))
}

// nextMergeAt returns the earliest start of the next merge of peers' entries, given the start, end and number of events
// of the last one. Merges are less urgent than client writes, so the pause is up to twice the processor time of the
// last merge.
//
// full means that the last merge hit its size limit, so the region is catching up. The next merge then starts at once,
// unless a local write is waiting. In that case merges get two thirds of the time, because among three equally loaded
// regions two thirds of all writes come from peers.
func nextMergeAt(start, end time.Time, pace time.Duration, events int, full, writeWaits bool) time.Time {
	took, busy := end.Sub(start), estimateCPUTime(start, end, events)
	switch {
	case !full:
		return start.Add(max(pace, took+min(2*busy, busy+pace)))
	case writeWaits:
		return end.Add(took / 2)
	default:
		return end
	}
}
