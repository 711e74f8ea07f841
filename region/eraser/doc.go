// Package eraser does a region's part of each erasure (I17), and says what one waits for.
//
//	deleting   regions refuse writes to the subject; each deletes its records, names and conflicts     deleting.go, search.go
//	aging      the subject is forgotten; each waits until its logs, stream and answers are newer       aging.go
//	erased     only the id and the counts are left
//
// A region says in its log when it has finished a stage. Any region begins the next stage once the present logs of all regions say so.
// A region that is restored begins a new log, and so has to finish the stage again.
//
// The eraser stores nothing but its writes, so it may be killed at any time. What fails is tried again in the next round.
package eraser
