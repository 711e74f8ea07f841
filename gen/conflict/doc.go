// Package conflict sends pairs of concurrent writes to the same key in two regions, and checks which writes survive.
//
//	pair  ─▶ Send: side 0 ─▶ its region        ┐ closer together than the link's latency
//	               side 1 ─▶ its region, later ┘
//	         Check: read the key from every region ─▶ which of the two are still there
//
// For a given seed, the keys, regions and timing of the pairs are the same for every class. The losses of a register
// can therefore be compared directly with a counter, a set or a map.
//
// # Guarantees
//
// Each pair has its own key, and each write is recognisable in later reads, so every lost, duplicated or invented write
// is detected. Only its response determines whether a write counts as acknowledged.
//
// # Failure handling
//
// A failed write is counted, and never fails the run. A region that cannot be read is an error, because convergence
// cannot be checked without it.
package conflict
