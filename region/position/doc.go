// Package position tracks which log entries each region has stored and applied.
//
//	writer ── commits ──▶ ┌─────────┐ ── View ──▶ View ──▶ writer, election, relay, retention, status
//	                      │ Tracker │ ── Wait… ──▶ api, handles
//	peers ─── reports ──▶ └─────────┘ ── reports ─▶ peers
//
// A Tracker records state under a lock. A View is an immutable copy of that state, on which all queries are evaluated.
// A View has no access to its Tracker.
//
// Readiness, WhySnapshotNeeded, MayNeedSnapshot and WhyCannotOwnHandles are methods of Tracker, because they advance a state
// machine. The rules of the first three are in package recovery.
//
// An entry is stored when it is in a region's database, and applied when readers there see it.
//
// # Guarantees
//
//   - WaitApplied and WaitStored return nil only after a commit of this region, or a
//     peer's report, has shown it. A peer acknowledges what it has stored.
//   - I13: Ready is false until the region has applied what its reachable peers reported when
//     it started, and again after its writer was blocked.
//   - The stable vector, which governs the deletion of tombstones, never includes an event that a peer might lack.
//   - I6: LastRecoverableSeq treats an entry as lost only after all regions have reported for 10 s that
//     they do not have it. A database copy that is restored later may still contain it.
//
// # Failure handling
//
// A peer that has sent no report for 5 s is unreachable: readiness does not wait for it, but log retention still
// honours its last report. Reports may be lost, repeated or reordered. Within an epoch, positions only rise.
// Requests stop waiting for a peer sooner, if no region hears from it (detector.go).
package position
