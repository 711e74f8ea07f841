// Package writer changes a region's state. One goroutine and one connection do all
// of it, so there are no lock orders, no deadlocks, and commit order is sequence
// order (I2). Each of its cycles is one transaction, with clients' writes, entries of peers, or both:
//
//	a client's write              accept.go ─▶ append.go ─▶ commit.go
//	entries that peers shipped    deliver.go ─▶ arrivals.go ─▶ merge.go ─▶ commit.go
//	garbage collection            transact.go ─▶ commit.go
//
// The verbs, here and in the packages around:
//
//	accept   queue a client's write: from now on it gets an answer
//	append   make the next entry of the region's own log from a group of accepted writes
//	deliver  hand over entries of a peer's log, to be stored and, after their dependencies, applied
//	apply    change rows by the events of an entry, whoever wrote it
//	merge    store delivered entries, and apply those that are ready
//	commit   write all of a cycle in one transaction: rows, log, positions, ledger
//	advance  tell the tracker what is committed
//	ship     send entries of the own log to the region's stream, where peers read them
//
// # Guarantees
//
//   - I1: a write is answered after its commit. I5: an entry is stored, applied and
//     counted in the position in one transaction, each once and in order. I6: an entry
//     is applied after its dependencies; until then it waits in the inbox.
//   - I11: a key is pinned once no other region can have it, and no peer acknowledges a write to it (pins.go).
//   - I18: a new epoch keeps the till only if the database is sure to have all its sales (till.go).
//   - I12: every cycle advances log_head from the cycle before, or writes nothing.
//   - A local write never waits for a long merge: merges are bounded by MaxRun events,
//     and take two thirds of the time while local writes wait.
//   - Nor does it wait long for garbage collection: package gc calls Transact for a quarter of the time at most, about 4 ms at once.
//
// # Failure handling
//
//   - The database is away: writes and deliveries get region.ErrUnavailable at once;
//     the writer opens a new session as soon as it can.
//   - The database's disk is full: the same, but reads go on; one write a second is
//     tried.
//   - The connection breaks in a commit: the callers of that group wait until the new
//     session knows the outcome, or give up with region.ErrUnknown.
//   - A statement is refused: entries of peers are merged alone, the writes of the group
//     are repeated one by one, and only the offender gets the error.
//   - Another process has the database: Run returns region.ErrFenced.
package writer
