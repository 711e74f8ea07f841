// Package store keeps one region's state in Postgres. It is the only package with SQL, and
// it decides nothing: package state merges, and package writer says when to commit.
//
//	Store     a pool for readers, for concurrent use
//	Session   the writer's one connection, with the region's lock
//
// Both find recent rows in a rowcache.Cache.
//
// # Guarantees
//
//   - I1, I5: Commit writes rows, log, head, positions, ledger and idempotency keys
//     in one transaction and one round trip (a pipeline with one Sync).
//   - I12: a Session holds the region's advisory lock, and each of its transactions first
//     moves log_head on from the cycle that it knows. A process that lost the lock without
//     noticing gets ErrFenced there.
//   - I2, I4: the own log is dense. Entries go only from its front, by DropBelow and DeleteAged.
//   - I14: log_head alone says which log is the own one. The entries of all logs are in one
//     table, so a new epoch begins without moving any.
//
// # Failures
//
//   - Postgres is away: reads that are not cached return region.ErrUnavailable. The Session is
//     dead, and the writer opens a new one.
//   - The connection breaks during Commit: ErrUnknownOutcome. The next Session waits for the
//     lock, which the old backend holds until it has committed or aborted, and then knows the
//     outcome (Session.Wrote).
//   - Postgres refuses a statement: nothing is committed. Refused tells this from an outage, so
//     that the writer can find the offending write.
package store
