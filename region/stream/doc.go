// Package stream carries a region's log to its peers through a JetStream stream. It also carries the region's periodic
// status reports, as plain NATS messages.
//
//	Server    the region's own NATS server, embedded or a cluster   (server.go)
//	Log       its stream, as the shipper writes it                  (log.go)
//	Tail      the end of the stream, and what is wrong with it      (tail.go)
//	Peer      the connection to a peer's server                     (peer.go)
//	Session   one run of reading the peer's stream                  (session.go)
//
// The stream of region us is LOG_us, with the subject log.us. A peer reads it with a durable
// consumer named after the reading region. Reports are plain NATS messages on position.us.
// Except for lab/meter, no other package imports NATS.
//
// Guarantees: a log entry's JetStream sequence number equals its sequence number in the log (I3), because each publish
// states the number that it must follow. A Session may miss entries, so its caller must check for gaps.
//
// Failure handling: the stream is only a cache of the log in Postgres, and its oldest entries are deleted at
// StreamBytes.
//
//   - If JetStream loses data, Log.Tail detects the loss, and Log.Recreate starts a new stream. Peers see the new
//     stream only once it is refilled.
//   - A broken connection or consumer ends the Session. The Peer reconnects indefinitely.
//   - A status report may be dropped, because the next report supersedes it.
//
// A NATS cluster keeps the stream on three servers. Losing one server, even the leader, pauses the stream for some
// seconds. Losing two stops it until one is back (ErrNoQuorum). Peers then fetch the entries from the region's database
// through GET /log.
package stream
