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
// The package expects the toxiproxy of cmd/toxiproxy. With the upstream program, a change can wait for a paused receiver,
// and deadlock on a dead one. That is also possible after a link's latency toxic was removed through toxiproxy's API.
package links
