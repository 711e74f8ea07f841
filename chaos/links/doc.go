// Package links simulates the network between the regions with toxiproxy: one proxy for each
// directed pair of regions and protocol, with half of the pair's round trip in each direction.
//
//	us's applier ──▶ us_eu_nats ──▶ eu's log        data flows eu > us
//	us's api     ──▶ us_eu_http ──▶ eu's api        data flows eu > us
//
// A link's name begins with the dialing region: us reads eu's data through us_eu_*. A one-way partition is named after
// the data flow that it stops: "us>eu" cuts the links that eu dials. Bandwidth limits apply per connection.
//
// All calls are idempotent. A call that fails may have changed some links. After a restart, toxiproxy has no links
// until EnsureLinks creates them again.
//
// Toxiproxy flushes delayed data when a latency or a limit changes. On a link that is up, that call can time out if a
// receiver is paused, or if a connection was closed less than one link delay ago.
//
// Cutting a connection with data in flight leaks goroutines of toxiproxy in the process that
// serves it, (*ToxicStub).Run and (*ToxicLink).read: tests must not count them as leaks.
package links
