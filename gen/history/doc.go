// Package history records every operation of a run in files that other tools can read:
//
//	history.jsonl   a header, one line per completed operation, and a trailer with their count
//	latency.hlog    the latencies of each second, as an HdrHistogram interval log
//
// A Writer records operations as they complete, and Read loads them. WriteRunMarker stores the run's ID in the regions,
// so that a history can be matched to the deployment in which it was recorded.
//
// # Guarantees
//
// Truncation is always detected: the trailer counts the operations, and is written only after they are synced to disk.
// All times come from one monotonic clock, in nanoseconds from the start of the run. The order of the lines is not
// significant.
//
// # Failure handling
//
// A slow disk blocks the run, which shows in its pacing statistics. A write error closes the channel of Writer.Failed,
// and Close returns the error.
package history
