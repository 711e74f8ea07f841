// Package client is Pangea's client for applications. It reads and writes every data class in any region. A session
// reads its own writes and never reads older data than before, whichever region responds.
//
//	c, err := client.New(client.Config{Addresses: []string{"http://eu.internal:8102", "http://us.internal:8101"}})
//	s, err := c.Session(cookie)                    // "" for a new user
//	visits, err := s.Add(ctx, "visits", 1)
//	cookie = s.Seen()
//
// The addresses are those of regions or routers, the nearest first. The client moves on to the next address if one is
// unavailable or has not caught up with the session.
//
// A write is retried only where the retry cannot apply it twice:
//
//	response or failure          reads              writes
//	no connection, 503, 429      anywhere           anywhere: it had no effect
//	500, 504, connection broken  anywhere           at the same region, under the same Idempotency-Key;
//	                                                behind a router nowhere: ErrUnknown
//	any other problem            never              never
//
// An atomic batch that claims a handle is retried in any region (see Session.Atomic), and so is an erasure (see
// Client.Erase). After ErrEscrowUnavailable each other address is tried once.
//
// Atomic batches, deletions, expiries, conditions and queries of sets cost one more round trip. An older build would
// ignore the feature, so the client first checks which format the address supports.
//
// Session.Watch reports which records change, and automatically resumes at any address.
//
// A call ends with its context, or after Config.Timeout if the context has no deadline.
//
// This package and crdt are Pangea's Go API. They need nothing but the standard library.
package client
