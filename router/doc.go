// Package router sends the clients of one place to their nearest ready region, moves them when
// that region is lost, and back when it returns.
//
//	client ── Router ──▶ world.pick ──▶ region, over the link a client here would cross
//	                       ▲    ▲
//	     watch: GET /readyz ┘    └ what clients have seen of each region (seen.go)
//
// # Guarantees
//
// A request reaches the region as it was sent: escaped path, query, headers and body are never
// rewritten, and nothing is redirected. Only hop-by-hop headers are dropped, and
// X-Min-Version-Vector is raised during a planned move.
//
// A request is repeated at another region only if it is a read, or if the first attempt certainly
// had no effect: a 503, or a connection that was never made. Any other request whose connection
// breaks is answered 504, as its outcome is unknown.
//
// One write is repeated like a read after a broken connection or silence: an atomic batch that claims a handle, which happens once
// in the world. If the repeat succeeds, or finds a handle taken, the answer has X-Repeated. Otherwise it is 504 (atomic.go).
//
// Fresh moves (I13): while a region that clients have read from is ready, a request to another one
// carries everything they have seen as X-Min-Version-Vector. If the other region does not catch up
// in time, the move is called off. After an unplanned failover nothing is demanded of the lost
// region, whose last entries may be lost with it.
//
// On a loopback address, /console and /router answer only requests whose Host is this machine: a
// site whose name resolves here can neither read nor drain.
//
// Pinned keys (I11): a request for one goes to the region of this router, and to no other one if that is away (pins.go).
//
// A deletion, or a write with X-Expires or If-Match, is sent to no region of an older build, which would ignore the headers and
// write all the same; nor is an atomic batch, which it would write line by line (format.go).
//
// # Feeds
//
// GET /changes has no time limit, and connections of its own. The router passes whole events on. When the region ends the feed, is
// lost, or is no longer the one of this router's clients, the router asks again with the last id (feed.go). If no region goes on
// from there, or pinned keys are told, the answer ends.
//
// # Drain
//
// A drained region gets new requests only if no other region can answer them; those under way
// finish. A drain that would leave no ready region is refused. Drains end with the process.
//
// # Another world
//
// Serve has one Router after another answer clients, each with the regions of its own topology. The
// next one takes over what is known of the regions, drains, and what clients have seen (memory.go),
// also of a region that has left. Metrics start at zero.
//
// # Sessions
//
// There is no session cookie: all clients of a router use one region at a time. A client that
// changes the router, or loses its region, keeps its session by X-Min-Version-Vector, which works
// in every region.
//
// # Clients
//
// One goroutine for each client's connection reads a request, writes it to the region, and reads the
// answer. That a client has gone is noticed when its answer is ready: a write has been made then, and no
// wait for an answer is longer than Config.Timeout and what the client itself asks for. Sending the request, and reading
// the answer, may take a slow client as long as it goes on.
//
//	router.go    which route it is       upstream.go  the connections to a region
//	proxy.go     one request             outgoing.go  what a region is sent
//	pages.go     the router's own pages  answer.go    what it answers
//	problem.go   their refusals          passing.go   what the client gets of that
//	ready.go     /readyz, from checks    show.go      or why it gets none
//
// # Failure handling
//
//	region refuses the connection  next region, at once
//	region answers not-ready       next region, at once
//	region is too old for a write  next region, at once; if there is none, 503 that names it
//	region does not answer         next region after two unanswered checks, two to three seconds, and
//	                               later if the router itself is late; reads under way are repeated there
//	idle connection was closed     another is taken or made, before a byte is sent
//	connection breaks              the region is checked at once; reads are repeated
//	region answers reserved        passed on: any region would say so
//	region answers rights-away     repeated once, in the region that it names if that is ready
//	region answers another 503     repeated once elsewhere, and the region is checked at once
//	answer breaks off half-way     the client's connection is closed too, so that it can tell;
//	                               answers that fit one buffer are sent whole or not at all
//	no region is ready             503, with the reason of each region
package router
