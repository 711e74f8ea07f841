// Package audit decides, from the history of a run and from what the regions hold after
// it, whether every promise was kept that clients could see.
//
//	history ─▶ operations ─▶ cells: all that was written to one counter, value, tag, field or word
//	                  │         └▶ what an answer may show that claims a version vector
//	                  ├─ mortals: which writes of a record its deletions and expiries have left, in each generation
//	                  ├─ sessions: own writes, reads that go back (what a client was promised)
//	                  ├─ causes: vectors that claim a write without what it had seen (I6)
//	                  ├─ circles: the receipts that an answer shows say which atomic batches all its records show
//	                  └─ handles: linearizable (I10)
//	state of the regions ─▶ the same cells, for a vector that claims all; the books (I9)
//
// # Guarantees
//
// It makes no use of the regions' own merges, stamps or digests: only of what clients were
// told. A write of unknown outcome may have happened at any time from when it was sent, or
// never. What it calls a violation is one, whatever the clocks of the regions did: of two
// writes that had not seen each other either may stay, of two that had the later must.
//
// A record that is deleted is judged by the writes that are left. If it is not known which of its deletions is the latest, one of
// them must explain the whole answer. Only what is said of its end rests on clocks: see State.Skew.
//
// Each line of an atomic batch is an operation like any other. An unanswered batch has claimed and released its names if its receipt
// is there in the end, and else it has not.
//
// A region that lost its disks may have lost what it alone had stored: X-Ack: local permits that. Such
// writes are counted, and nobody is promised them any more. The books of the region, which begin
// anew with its disks, tell that from a log that ended for another reason.
//
// So some faults go unseen: a wrong winner of two concurrent writes that is the same wrong
// one everywhere, and what only an unanswered write explains.
//
// # Failure handling
//
// Regions that are not equal yet, a history that is cut short, or one of another stack, are
// errors: nothing is decided then. A handle with too many operations at once stays undecided
// after 20 s, and is no violation. It only reads the regions, though an owner that is asked for a reserved name settles that.
package audit
