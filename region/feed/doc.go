// Package feed notifies watchers of changed records, using server-sent events.
//
//	writer ── Publish ──▶ queue ──▶ index of prefixes ──▶ each watcher's backlog ──▶ its connection
//	                                                      the logs, if it resumes ──┘
//
//	feed.go     the queue and its dispatcher         watcher.go  one watcher, from its start to its end
//	index.go    watchers by prefix                   history.go  pages of the logs, which watchers share
//	keys.go     the records that entries change      events.go   the text of events, and their ids
//	metrics.go  what is counted                      resume.go   how a watcher catches up
//
// # Guarantees
//
//   - I19: a watcher is notified of every change under its key prefixes after its starting position. If a change cannot
//     be delivered, the feed ends before any event id passes that change, so resuming does not skip it.
//   - A log entry is published only after the region's applied version vector includes it. A read in this region that
//     uses an event's id as its minimum version therefore never waits.
//   - The writer only appends to a queue. Dispatching an entry costs one lookup per key and distinct prefix length, and
//     nothing for watchers that do not match.
//   - The feed keeps no values, and keys only until they are sent.
//
// # Failure handling
//
// A feed ends whenever it cannot continue from memory. The watcher then resumes from the logs, in this region or
// another. The causes are:
//
//   - The watcher's backlog is full, or too old.
//   - The region's applied version vector has changed, but the feed did not get the corresponding log entries. That
//     happens when a snapshot is installed, the database is replaced, a commit has an unknown outcome, or the queue
//     overflows.
//   - A log no longer has an entry that the watcher has missed. Then the next attempt gets region.ErrTrimmed.
package feed
