// Package watchers measures what watchers of the feed cost a region and its writers.
//
//	by turns: writes without watchers ─▶ all connect ─▶ writes, each for one of them ─▶ all leave
//	then once: the watchers idle ─▶ they leave under load, and resume at once ─▶ a reader stalls, is cut off, and resumes
//
// Failure handling: the experiment fails if a watcher cannot connect. An undelivered change is recorded as a result.
package watchers
