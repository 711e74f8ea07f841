// Package alone measures a region that has the machine to itself, as it has in production.
//
//	first world:   gen ─▶ the peers ─▶ their logs ─▶ tapes
//	second world:  gen ─▶ the region ◀─ links ◀─ a player for each peer ◀─ tapes
//
// A player has a peer's address and a real stream, but no database and no HTTP. It publishes the entries of its tape at their
// recorded pace, reads the region's log, and reports as a peer does. It neither votes nor decides, so the load has no handles.
// Its writes never remove a tag that the region has added.
//
// Failure handling: a missed target is a result. A player or a part that fails, or a region that has not applied a step after
// 30 s, ends the experiment with an error and no record.
package alone
