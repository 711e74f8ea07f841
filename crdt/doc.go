// Package crdt implements the conflict-free replicated data types (CRDTs) that determine the result of every merge in
// Pangea. The package is pure: it uses no I/O, clock, randomness or global state, and takes the time as an argument.
//
//	Origin, Vector   the name of a log, and a version vector over logs
//	Stamp, Meta      hybrid logical timestamps, and the total order of all writes
//	Register         last writer wins (profile; one per field of prefs; handle)
//	Counter          PN-Counter: one (p, n) per origin
//	Shares           a Counter that can be deleted
//	Lifecycle        the tombstone that begins a record's current generation
//	Stock            a bounded counter with escrow, which never falls below 0
//	Dots             a tag of an OR-Set: add wins, without tombstones
//	Join…            state-based merges, used when a snapshot is installed
//	text.Document    a sequence CRDT for collaborative text editing
//
// # Guarantees
//
// I8: merges commute, associate and are idempotent, and every tie is broken by a
// total order, so two replicas that applied the same writes hold the same state.
//
// # Assumptions
//
// Delivery is causal (I6) and, per origin, in order and exactly once (I5). Dots depend on this: they need no
// tombstones, because a replica that applies a removal has already applied the removed adds. Register uses causality
// only to classify a conflict, never to choose the winner. The Join functions require that each state is causally
// closed, and that its vector covers everything applied to it.
package crdt
