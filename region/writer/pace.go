package writer

import "time"

// maxCPUPerEvent bounds the processor time that one event takes in a transaction. Any further time was spent waiting,
// mostly for the disk.
const maxCPUPerEvent = 100 * time.Microsecond

// cpuTime estimates the processor time of a transaction with that many events, which ran from start to end.
func cpuTime(start, end time.Time, events int) time.Duration {
	return min(end.Sub(start), time.Duration(events)*maxCPUPerEvent)
}

// nextGroupAt returns the earliest start of the next group, after a group of that many writes ran from start to end.
// The processor is left idle for as long as the group used it, so that on a busy machine groups become fewer and
// larger.
func nextGroupAt(start, end time.Time, pace time.Duration, writes int) time.Time {
	return start.Add(max(pace, end.Sub(start)+cpuTime(start, end, writes)))
}

// nextMergeAt returns the earliest start of the next merge, after a merge of that many events ran from start to end.
// Merges are less urgent than writes, so they leave the processor idle for up to twice as long as they used it.
//
// Waiting cannot enlarge a full merge, so during a catch-up merges take all of the time, or two thirds if a local write
// waits. Two thirds is the share of two peers' writes; with less, the lag would grow under a load that the region can
// sustain.
func nextMergeAt(start, end time.Time, pace time.Duration, events int, full, writeWaits bool) time.Time {
	took, busy := end.Sub(start), cpuTime(start, end, events)
	switch {
	case !full:
		return start.Add(max(pace, took+min(2*busy, busy+pace)))
	case writeWaits:
		return end.Add(took / 2)
	default:
		return end
	}
}
