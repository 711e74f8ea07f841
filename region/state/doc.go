// Package state applies writes and log entries to rows in memory. It does no I/O: the store loads the rows before each
// transaction of the writer, and writes them back afterwards.
//
//	rows := NewRows()
//	rows.AddWriteReads(write)   declare the read set, which the store then loads
//	tx := NewTx(self, rows)
//	tx.ApplyEntries(entries…)   apply remote entries to the rows
//	NewPlan(tx, …).PlanWrite(w) turn a local write into events, and apply them
//	                            the store commits tx.Rows and tx.Ledger atomically
//
//	Join(self, ours, theirs, …) merges a peer's snapshot, when the logs are no longer retained
//
// Each class implements classRules in its own file. Local and remote events are applied by the same code, so every region
// treats a write identically (I7). Package crdt determines the result of each merge. erasure.go stores erasures, and rejects
// writes to the keys that they match. condition.go checks the conditions of a write, with the tags that etag.go computes.
//
// # Deletion
//
// The deletable classes share the Lifecycle of a record. deletion.go and expiry.go apply its events, join_lifecycle.go merges
// it with a snapshot, collect.go garbage-collects its tombstones, and sweep.go drops soft-deleted rows. They use these terms:
//
//   - A generation consists of the writes to a record between two deletions.
//   - An entry is stable once every region has applied it and no concurrent write can still arrive.
//   - The stamp floor is an upper bound on the stamps of all tombstones that the region has collected.
//   - A row is soft-deleted if reads ignore it but it is not yet dropped from the database.
//   - An unsynced epoch is written by a region that may have been restored from a backup, and may have missed
//     deletions. Its writes survive a deletion with an earlier stamp. If such a write loses a merge, it is kept in
//     Lifecycle.RevivableWrites (stored as a "shadow" row).
//
// # Guarantees
//
// I7: joining a snapshot produces the same state as applying the logs would.
//
// I11: an event on a pinned key changes the local rows, but the log entry contains only a placeholder.
//
// I9: only this package drops events, and it records why. Each event of this region's logs gets exactly one verdict, in the
// transaction that drops it. Join documents an exception.
package state
