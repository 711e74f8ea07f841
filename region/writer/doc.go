// Package writer changes a region's state. One goroutine and one connection make all changes, so there are no lock
// orders and no deadlocks, and commit order is sequence order (I2). A transaction contains writes of clients, entries
// of peers, or both:
//
//	a client's write              accept.go ─▶ queues.go ─▶ append.go ─▶ plan.go ─▶ commit.go
//	entries that peers shipped    deliver.go ─▶ merge_batch.go ─▶ merge.go ─▶ commit.go
//	garbage collection            transact.go ─▶ queues.go ─▶ commit.go
//
// This package and its callers use the following verbs:
//
//	accept   queue a client's write, which then always gets a result
//	append   make the next entries of the region's own log from a group of accepted writes
//	deliver  hand over entries of a peer's log, to be stored and, after their dependencies, applied
//	apply    change rows by the events of an entry, whoever wrote it
//	merge    store delivered entries, and apply those that are ready
//	commit   write rows, log, positions and ledger in one transaction
//	publish  pass the committed state to the tracker
//	ship     send entries of the own log to the region's stream, where peers read them
//
// # Guarantees
//
//   - I1: a write is acknowledged after its commit.
//   - I5: an entry is applied whole, in the transaction that counts it in the position, exactly once and in order.
//   - I6: an entry is applied after its dependencies. Until then it waits in the inbox.
//   - I11: a key prefix is pinned to this region only once no other region can have such keys. No peer acknowledges a
//     write to a pinned key (pins.go).
//   - I14, I18: the writer appends only when package recovery permits it, and performs that package's actions
//     (recover.go).
//   - I12: every transaction increments the commit count in log_head, and fails if another process has changed it.
//   - A single write waits for one slice of other work at most, unless merges cannot keep up with the writes. Package
//     schedule chooses each transaction and its size.
//   - Cold rows are read before their write or entry is queued (prefetch.go, window.go).
//
// # Failure handling
//
//   - If the database is unavailable, writes and deliveries get region.ErrUnavailable at once, and the writer
//     reconnects.
//   - If the disk is full, they get the same error, but reads continue. One write a second is attempted.
//   - If the connection breaks during a commit, the callers wait until the next session knows the outcome, or time out
//     with region.ErrUnknownOutcome.
//   - If a statement is refused, entries of peers are merged separately, and the writes are retried one by one.
//   - If another process has taken the database, Run returns region.ErrFenced. If an invariant is broken, it returns
//     recovery.ErrInvariant.
package writer
