// Package audit checks the guarantees that clients can observe. Check compares the history of a run with the final
// state of the regions:
//
//	history ─▶ operations ─▶ value histories: all writes to one counter, profile, tag, field or word
//	                  │         └▶ what a response with a given version vector may show
//	                  ├─ deletable records: which writes survive deletions and expiries, in each generation
//	                  ├─ sessions: read-your-writes and monotonic reads
//	                  ├─ causality: a vector that covers a write covers its dependencies (I6)
//	                  ├─ batch groups: a response shows all writes of an atomic batch or none
//	                  └─ handles: linearizability (I10)
//	final state ─▶ the same value histories, for a vector that covers every write; the ledgers (I9)
//
// Stock and erasures are not recorded in histories. The types StockChecker and Erasure hold their rules, and callers
// supply the observations.
//
// # Guarantees
//
// The checker relies only on the responses that clients received, not on the regions' merges, stamps or digests. A
// write of unknown outcome may take effect at any time after it was sent, or never. A reported violation is real
// whatever the regions' clocks did: either of two concurrent writes may win, and a causally later write must win.
//
// A deleted record is checked against the writes that survive. If the latest deletion is not known, one of the
// candidates must explain the whole response. Only the checks of expiry depend on clocks; see FinalState.MaxClockSkew.
//
// Each line of an atomic batch is checked as an operation. Each batch adds a unique tag, its receipt. A batch of
// unknown outcome has claimed and released its handles exactly if its receipt is in the final state.
//
// A region that loses its disks may lose the writes that only it stored, as X-Ack: local permits. Such writes are
// counted, and later reads need not show them. The region's ledger restarts with its disks, which distinguishes this
// case from an epoch that ended for another reason.
//
// Some faults therefore go undetected: the same wrong winner of two concurrent writes in all regions, and any value
// that a write of unknown outcome could explain.
//
// # Failure handling
//
// Regions that have not converged, a truncated history and a history of another stack are errors, and nothing is
// checked. A handle with too many concurrent operations is reported as inconclusive after 20 s, not as a violation.
// The package only reads from the regions, although reading a reserved handle makes its owner resolve the reservation.
package audit
