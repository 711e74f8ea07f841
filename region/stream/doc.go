// Package stream carries a region's log to its peers through a JetStream stream, and its reports as plain NATS
// messages.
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
// Guarantees: the JetStream sequence of an entry is its seq (I3), because each publish states
// the sequence it must follow. A Session may miss entries: its reader checks the sequence.
//
// Failure handling: the stream is a cache of the outbox. JetStream may lose any part of it;
// Tail detects that, Recreate starts over, and peers see the new stream only after Expose, when
// it is refilled. The oldest entries are deleted at StreamBytes. A broken link or consumer ends
// the Session; the Peer reconnects forever. Reports may be dropped: the next one replaces them.
//
// A cluster keeps the stream on three servers. Losing one, even the leader, pauses it for some
// seconds; losing two stops it until one is back (ErrNoQuorum). Entries then wait in the outbox,
// and peers read them from /log.
package stream
