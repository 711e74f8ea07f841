// Package watchdog detects background loops that hang or keep failing. It is not a stable API.
//
// A loop calls Begin before each step, and End with the result. Time between steps does not count, so a loop that waits
// for work or for a peer is never stuck. The package only observes: it has no goroutine, and cancels nothing.
package watchdog
