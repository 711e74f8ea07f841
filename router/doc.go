// Package router is a reverse proxy that sends the clients of one location to the nearest ready region. It fails over
// when that region is lost, and fails back when the region returns. It is not a stable API.
//
//	client ── Router ──▶ table.pick ──▶ region, over the link a client here would cross
//	                       ▲    ▲
//	     check: GET /readyz ┘    └ what clients have seen of each region (seen.go)
//
// # Guarantees
//
// A request reaches the region as it was sent: escaped path, query, headers and body are never
// rewritten, and nothing is redirected. Only hop-by-hop headers are dropped,
// X-Min-Version-Vector is raised during a planned move, and a second wait for it is shortened.
//
// A request is retried in another region only if it is a read, or if the first attempt certainly had no effect: it got
// a 503, or no connection was made. Any other request whose connection breaks gets a 504, because its outcome is
// unknown.
//
// One kind of write is retried like a read after a broken connection or a timeout: an atomic batch that claims a
// handle, which can commit only once in the whole world. If the retry succeeds or finds a handle taken, the response
// has the header X-Repeated. Otherwise the response is a 504 (atomic.go).
//
// Planned moves keep reads monotonic (I13). While a region from which clients have read is still ready, requests to
// another region carry the version vector that those clients have seen as X-Min-Version-Vector. If the new region does
// not catch up in time, the move is aborted. After an unplanned failover the lost region's vector is not required,
// because its last entries may be lost too.
//
// Planned moves lose no conditional update. A conditional write waits until the earlier writes in other ready regions
// have ended, and then requires their version vectors too (writes.go).
//
// On a loopback address, /console and /router accept only requests whose Host header names this machine, so a web site
// cannot use DNS rebinding to read them or to drain a region.
//
// A request for a pinned key goes only to the router's own region, even if that region is unavailable (I11, pins.go).
//
// Deletions, writes with X-Expires or If-Match, and atomic batches are never sent to a region whose build predates
// them. Such a region would ignore the headers, or write the batch line by line (format.go).
//
// # Feeds
//
// GET /changes has no time limit, and uses a separate connection pool. The router forwards only complete events. When
// the region ends the feed, is lost, or is no longer the current region, the router resumes the feed from the last
// event id (feed.go). The response ends if no region can resume from that id, or if the feed includes pinned keys.
//
// # Drain
//
// A drained region gets new requests only if no other region can serve them. Requests in progress finish. A drain that
// would leave no ready region is refused. A drain that was sent to the router ends with its restart. One that was sent
// to the region reaches every router through the health checks.
//
// # Topology changes
//
// Each topology has its own Router, and Serve switches from one to the next. The new Router inherits the health of the
// regions, the drains, and the version vectors that clients have seen, including those from removed regions
// (shared.go). Metrics restart at zero.
//
// # Sessions
//
// There is no session cookie: all clients of a router use one region at a time. A client that
// changes the router, or loses its region, keeps its session by X-Min-Version-Vector, which works
// in every region.
//
// # Clients
//
// One goroutine per client connection reads a request, writes it to the region, and reads the response. A client's
// disconnect is noticed only when the response is ready, so it does not cancel a write. The wait for a response is
// limited to Config.Timeout plus the client's Prefer: wait, and grows with the size of a batch. A slow client may take
// any time to send its request and read the response, as long as it makes progress.
//
//	router.go    dispatch by route         upstream.go  the connection pool of a region
//	retry.go     the order of attempts     outgoing.go  writing a request to a region
//	pages.go     the router's own routes   response.go  reading the region's response
//	problem.go   error responses           forward.go   forwarding it to the client
//	table.go     the choice of a region    checker.go   health checks
//
// # Failure handling
//
//	region refuses the connection  next region, at once; reads in progress are retried there
//	region responds not-ready      next region, at once; reads in progress are retried there
//	region is shutting down        next region, at once, as in a drain
//	region cannot merge            next region, at once, as in a drain (stale.go)
//	region is an empty replacement not used until it has caught up with a peer (empty.go)
//	region is too old for a write  next region, at once; if there is none, a 503 that names the region
//	region does not respond        next region after two failed checks: two to three seconds, or more
//	                               if the router is overloaded; reads in progress are retried there
//	idle connection was closed     another connection is used, before a byte is sent
//	connection breaks              the region is checked at once; reads are retried
//	region responds reserved       forwarded, because every region would respond the same way
//	region responds rights-away    retried once, in the region that the problem names if that is ready
//	region responds another 503    retried once elsewhere, and the region is checked at once
//	response is truncated          the client's connection is closed too, so that the client notices;
//	                               a response that fits one buffer is sent whole or not at all
//	no region is ready             503, with the reason for each region
package router
