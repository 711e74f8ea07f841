package writer

import "time"

// maxCPUPerEvent is the most processor time that one event is assumed to take in a transaction. Any further elapsed
// time counts as waiting, mostly for the disk.
const maxCPUPerEvent = 100 * time.Microsecond

// estimateCPUTime estimates the processor time of a transaction from its start, its end and its number of events.
func estimateCPUTime(start, end time.Time, events int) time.Duration {
	return min(end.Sub(start), time.Duration(events)*maxCPUPerEvent)
}

// nextGroupCommitAt returns the earliest start of the next group commit. The writer pauses for the CPU time of the last
// commit, so that commits become fewer and larger under load.
func nextGroupCommitAt(start, end time.Time, minInterval time.Duration, writes int) time.Time {
	return start.Add(max(minInterval, end.Sub(start)+estimateCPUTime(start, end, writes)))
}

// nextMergeAt returns the earliest start of the next merge of peers' entries. Client writes are more urgent, so the
// pause is normally up to twice the last merge's CPU time.
//
// If hitSizeLimit is true, the region is catching up, and pauses only for waiting writes. Merges then get two thirds of
// the time, which is the peers' share of the writes among three regions.
func nextMergeAt(start, end time.Time, minInterval time.Duration, events int, hitSizeLimit, writeWaits bool) time.Time {
	took, busy := end.Sub(start), estimateCPUTime(start, end, events)
	switch {
	case !hitSizeLimit:
		return start.Add(max(minInterval, took+min(2*busy, busy+minInterval)))
	case writeWaits:
		return end.Add(took / 2)
	default:
		return end
	}
}
