// Package store keeps one region's state in Postgres. It contains all of a region's SQL, but no merge logic: package
// state merges, and package writer chooses when to commit.
//
//	Store     the readers' side, for concurrent use
//	Session   the writer's one connection, with the region's lock (lock.go)
//
// Package dbconn owns their connections.
// Both Store and Session look for recently used rows in a shared rowcache.Cache before they query Postgres.
// While reads wait for the disk (cold.go), Store.Prefetch loads the rows of a transaction on many connections before
// the Session needs them. Long scans pause while requests arrive (yield.go).
//
// # Guarantees
//
//   - I1, I5: Commit writes rows, log, head, positions, ledger and idempotency keys
//     in one transaction and one round trip (a pipeline with one Sync).
//   - I12: a Session holds the region's advisory lock, and each of its transactions starts with a compare-and-increment
//     of the commit count in log_head (column "cycle"). A process that lost the lock without noticing gets
//     region.ErrFenced there.
//   - I2, I4: the region's own log has no gaps. Only its oldest entries are removed, by DropLogPartitionsBelow and DeleteOldLogEntries.
//   - I14: the entries of all logs share one table, and only the table log_head records which log the region appends
//     to. The region can therefore start a new log (a new epoch) without moving any entry.
//
// # Failures
//
//   - Postgres is unreachable: reads that miss the cache return region.ErrUnavailable. The Session is unusable, and the
//     writer opens a new one.
//   - The connection breaks during Commit: ErrUnknownOutcome. The next Session waits for the lock, which the old
//     backend holds until it has committed or aborted, and can then determine the outcome (Session.WasCommitted).
//   - Postgres rejects a statement: nothing is committed. IsDataError distinguishes this from an outage, so that the
//     writer can find the offending write.
package store
