// Package state merges writes into rows, without a database. The store reads Rows before a
// cycle of the writer and writes them afterwards.
//
//	rows := NewRows()            rows.Want(write)         which rows to read
//	   store fills rows
//	plan := NewPlan(cycle, …)    plan.Do(write)           a local write becomes events, and rows
//	cycle := NewCycle(us, rows)  cycle.ApplyEntry(entry)  a remote entry becomes rows
//	   store writes rows and account in one transaction
//
//	Join(us, ours, theirs, …)    merges a peer's whole state, when its logs are no longer kept
//
// Each class has a file with its rules. What all share is the Life of a record: deletion.go and expiry.go apply its events,
// joinlife.go joins it, forget.go drops its tombstones, and sweep.go drops the rows that a deletion has only hidden.
//
// erasure.go keeps the orders to erase, and refuses writes to their subjects.
//
// Local and remote events are applied by the same code, so every region treats a write in the same
// way (I7). Package crdt decides each merge.
//
// # Guarantees
//
// I7: a joined state is the one that the logs would have made.
//
// I11: the event of a key that stays in this region gets into the rows here, and a placeholder into the entry.
//
// I9: only this package drops events, and it records why: each event of this region's logs gets one
// verdict, in the transaction that drops it. Join documents an exception.
package state
