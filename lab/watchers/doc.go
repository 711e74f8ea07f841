// Package watchers measures what watchers of the feed cost a region and its writers.
//
//	by turns: writes without watchers ─▶ all connect ─▶ writes, each for one of them ─▶ all leave
//	then once: the watchers idle ─▶ they leave under load, and resume at once ─▶ a reader stalls, is cut off, and resumes
//
// Failure handling: a watcher that cannot connect ends the experiment with an error. A change that is not told is a result.
package watchers
