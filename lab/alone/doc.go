// Package alone measures a region that has the machine to itself, as it has in production.
//
//	first world:   gen ─▶ the peers ─▶ their logs ─▶ recordings
//	second world:  gen ─▶ the region ◀─ links ◀─ a player for each peer ◀─ recordings
//
// A fake peer ("player" in the output) has the real peer's address and a real NATS stream, but no database or HTTP
// server. It publishes recorded log entries at their original pace, reads the region's log, and sends status reports.
// It takes no part in elections, so the load contains no handles (unique names), which need a leader. Its writes never
// remove a tag that the region has added.
//
// Failure handling: a missed latency target is recorded as a result. The experiment fails without saving results if a
// fake peer or a process fails, or if the region has not applied the replayed entries 30 s after a period of load.
package alone
