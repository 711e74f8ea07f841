// Package client is Pangea's client for applications. It reads and writes every data class in any
// region. Within a session no answer is older than an earlier one, whichever region gives it.
//
//	c, err := client.New(client.Config{Addresses: []string{"http://eu.internal:8102", "http://us.internal:8101"}})
//	s, err := c.Session(cookie)                    // "" for a new user
//	visits, err := s.Add(ctx, "visits", 1)
//	cookie = s.Seen()
//
// Addresses are those of regions or routers, the nearest first. The client uses the next one while
// one is unavailable or lacks what the session has seen.
//
// A write is repeated only where that cannot make it happen twice:
//
//	answer or failure            reads              writes
//	no connection, 503, 429      anywhere           anywhere: it had no effect
//	500, 504, connection broken  anywhere           at the same region, under the same Idempotency-Key;
//	                                                behind a router nowhere: ErrUnknown
//	any other problem            never              never
//
// An atomic batch that claims a handle is repeated anywhere: see Session.Atomic. So is an order to erase: see Client.Erase.
// After ErrRightsAway each other address is asked once.
//
// Atomic batches, deletions, and writes with Until, Forever or IfExists, cost one more round trip: an older build would ignore what
// is new and write all the same, so the client first asks the address which build it runs.
//
// Session.Watch tells which records change, and resumes at any address by itself.
//
// A call ends with its context, or after Config.Timeout if the context has no deadline.
//
// This package and crdt are Pangea's Go API. They need nothing but the standard library.
package client
