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
// Toxiproxy cannot change a toxic while it waits to write to a connection. A call therefore times out if a paused
// receiver has let its socket's buffers fill, and the change takes effect when the receiver reads again. If that
// connection is closed instead, toxiproxy must be restarted.
package links
