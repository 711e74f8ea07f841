// Package alone measures a region that has the machine to itself, as it has in production.
//
//	first world:   gen ─▶ the peers ─▶ their logs ─▶ recordings
//	second world:  gen ─▶ the region ◀─ links ◀─ a player for each peer ◀─ recordings
//
// A player is a fake peer with the peer's address and a real stream, but no database or HTTP server. It publishes
// recorded entries at their original pace, reads the region's log, and sends reports like a real peer. It neither votes
// nor leads, so the load has no handles. Its writes never remove a tag that the region has added.
//
// Failure handling: a missed latency target is recorded as a result. If a player or process fails, or the region has
// not applied a step after 30 s, the experiment fails without a record.
package alone
