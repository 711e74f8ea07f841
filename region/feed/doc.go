// Package feed tells watchers which records have changed, as server-sent events.
//
//	writer ── Publish ──▶ queue ──▶ index of prefixes ──▶ each watcher's backlog ──▶ its connection
//	                                                      the logs, if it resumes ──┘
//
//	feed.go     the queue, and who gets an entry     watcher.go  one watcher, from its start to its end
//	index.go    watchers by prefix                   history.go  pages of the logs, which watchers share
//	keys.go     the records that entries change      events.go   the text of events, and their ids
//	metrics.go  what is counted                      resume.go   how a watcher catches up
//
// # Guarantees
//
//   - I19: a watcher is told of each entry beyond its vector that changes a record under one of its prefixes, or its feed
//     ends before an id covers that entry.
//   - An entry is published after the tracker has it. So a read with an event's id as its minimum does not wait here.
//   - The writer only appends to a queue. An entry costs one lookup for each key and length of prefixes, and nothing for a watcher
//     that it does not concern.
//   - The feed keeps no values, and keys only until they are sent.
//
// # Failure handling
//
// Whatever the feed cannot tell from memory ends it, and the watcher resumes from the logs, here or in another region:
//
//   - The watcher's backlog is full, or too old.
//   - Positions have changed without entries: the region has joined a snapshot, its database was replaced, or a commit had an
//     unknown outcome. The same holds if the queue is full.
//   - A log no longer has an entry that the watcher has missed. Then the next attempt gets region.ErrTrimmed.
package feed
