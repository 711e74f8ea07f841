// Package shipper publishes a region's log from its outbox to its stream.
//
//	writer ─commits─▶ Shipper ──publish──▶ stream
//	outbox ───────────────┘ at the start, and after a missed commit
//
// The stream is a cache of the outbox. Its last readable message is the only cursor. It loses the entries that the outbox has lost.
//
// Guarantees: each entry is in the stream once, in order, at the sequence that is its seq (I2,
// I3), because a publish states what it must follow. The shipper stores nothing, so it may be
// killed at any time.
//
// Failure handling: after an error, and every few seconds, it compares the end of the stream, and
// the entries that peers read next, with the outbox. A stream that is missing, incomplete,
// different or stuck is rebuilt, and so is one whose files have erased data. The new stream
// gets all that the outbox keeps, also what every peer has: a restored database reads from it
// what was written since the backup. Peers see it when it is refilled, and read /log until
// then. Entries stay in the outbox while the stream is unavailable.
package shipper
