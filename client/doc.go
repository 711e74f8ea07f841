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
// A write is retried only where the retry cannot apply it twice, by the rules in docs/client-rules.md. If that does not
// settle its outcome, the error is ErrUnknown.
//
// Session.Watch reports which records change, and automatically resumes at any address.
//
// A call ends with its context, or after Config.Timeout if the context has no deadline.
//
// This package, its subpackages and crdt are Pangea's Go API. They need only the standard library.
package client
