// Package applier reads the peers' logs and delivers them to this region's writer, which applies them. It is not a
// stable API.
//
//	peer's stream ──session──▶ ┐
//	peer's /log ───fallback──▶ ┴─ Applier ─batch─▶ ┐
//	                                               ├─▶ Sink.Deliver
//	any region's /log ─page──▶ ─── Relay ──batch─▶ ┘
//
// Each peer has one Applier with one goroutine. It reads the peer's stream, and uses the peer's /log only when the
// stream fails. The Relay reads the entries that no stream delivers, one page of each log in turn: logs of unreachable
// regions, entries that their origin has trimmed, and logs of earlier epochs, including this region's own. Both may
// briefly deliver the same log, and the Sink drops the duplicates.
//
// Guarantees: every session and page starts after the last entry that the Sink has stored. An entry is delivered only
// if it continues the stored checksum chain (I5, I14). No entry is skipped, or acknowledged before it is stored. No log
// waits for more than one page of another log.
//
// Failure handling:
//   - Every error ends the session. The next one starts at the stored position, after 100 ms to 5 s.
//   - The stream is missing, refuses readers, or ends before the log: the peer's /log is read up to
//     the end that the peer has reported, then the stream is tried again within 500 ms.
//   - The stream lacks an entry, or sends a wrong one twice: it is read from the peer's /log, which
//     makes the peer check its stream. If it is not there either, the relay or a snapshot brings it.
//   - The entry in /log is unreadable or forked: replication of that log stops, with an alert and an error that names
//     the remedy. It is retried every 30 s.
//   - A region does not respond, or has trimmed the entry: the relay retries every 500 ms, at whichever region then has
//     most of the log.
package applier
