// Package shipper publishes a region's log from the outbox in its database to its stream. It is not a stable API.
//
//	writer ─commits─▶ Shipper ──publish──▶ stream
//	outbox ───────────────┘ at the start, and after a missed commit
//
// The stream is a cache of the outbox, and its last readable message is the shipper's only cursor. Entries that
// retention deletes from the outbox are trimmed from the stream too.
//
// Guarantees: each entry is in the stream once and in order, and its stream sequence equals its log sequence (I2, I3),
// because every publish states the sequence that it must follow. The shipper stores nothing, so it may be killed at any
// time.
//
// Failure handling: after an error, and every few seconds, the shipper compares the stream's last entry, and the
// entries that peers read next, with the outbox. It rebuilds a stream that is missing, incomplete, divergent or stuck,
// or whose files contain erased data. The new stream gets the whole outbox, including entries that every peer has,
// because a restored database recovers the writes since its backup from the stream. Peers read /log until the stream is
// refilled. Entries remain in the outbox while the stream is unavailable. While the outbox is unavailable, new commits
// are still published from memory, as long as they continue a stream that was compared with it.
package shipper
