// Package eraser carries out one region's part of each erasure (I17), and reports its progress. An erasure has three
// stages:
//
//	deleting   regions refuse writes to the subject; each deletes its records, handles and conflicts   deleting.go, search.go
//	aging      the subject is discarded; each waits for older logs and stored responses to age out     aging.go
//	erased     only the id and the counts are left
//
// A region records in its log that it has finished a stage. Any region begins the next stage once the current logs of
// all regions contain that record. A restored region begins a new log, and therefore has to finish the stage again.
//
// The eraser's only durable state is its writes, so the process may be killed at any time. Failed work is retried in
// the next round.
package eraser
