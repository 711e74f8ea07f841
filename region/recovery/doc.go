// Package recovery is the state machine that determines whether a region may append to its log, serve clients, sell
// stock and lead handles after a start, a restore or a pause. docs/protocols.md has its diagrams.
//
// The machine has two parts that advance concurrently:
//
//   - [LogMachine] tracks whether the database is the newest copy of the region's own log. The writer steps it, because its
//     actions are transactions.
//   - [DataMachine] tracks whether the region has applied enough of all logs to serve. position.Tracker steps it, because
//     readiness must be known while the writer is blocked.
//
// Both Step functions are pure: they perform no I/O, take no lock and read no clock. Callers collect the input and
// perform the actions. [State.Permissions] lists what each state permits. The state of the log is checked at each
// commit. The state of the data is checked when a request is admitted, so an admitted write may still complete.
//
// # Guarantees
//
//   - I14: a process appends to a log only if every peer has confirmed its head, or if the process began that log.
//   - I18: a new epoch keeps the escrow account only if the database is known to contain all sales from it.
//   - I13: a region serves only after it has applied what its reachable peers had applied when it contacted them.
//
// # Failure handling
//
// A state that these rules exclude is reported as [ErrInvariant]. The region then stops, because any further write
// could replicate the damage.
package recovery
