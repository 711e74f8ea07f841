// Package bootstrap fetches a peer's snapshot for a region that cannot catch up from the logs,
// and has the writer join it.
//
//	Tracker.SnapshotNeed ──why, donors──▶ Seeder ──GET /snapshot──▶ donor
//	                                 └──snapshot.Reader──▶ Writer.Join ──▶ Tracker.SnapshotJoined
//
// # Guarantees
//
// It joins one snapshot at a time, in bounded memory and in one transaction: a failed attempt
// changes nothing. The tracker learns of a donor only when that sends, so a peer that needs this
// region's snapshot at the same time can still get it.
//
// # Failure handling
//
// A donor that refuses, breaks off, sends nothing for 30 s or sends a damaged snapshot ends
// the attempt, and the next donor is asked at once. After the last one the Seeder pauses, for 200 ms to
// 5 s, at random, so that two regions that need each other's snapshots do not keep failing together. It
// never gives up.
package bootstrap
