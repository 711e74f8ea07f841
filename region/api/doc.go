// Package api is a region's HTTP interface: it turns requests into reads and region.Write
// values, and the results into JSON. It holds no state but buffers, and decides nothing
// about data.
//
//	server.go      the server's limits, and requests that cannot be read
//	routes.go      the table of operations
//	call.go        one request: what is checked, in which order
//	deadlines.go   how long it may take
//	conditions.go  the headers that set conditions: vector, acknowledgement, waits
//	parameters.go  the query: what is refused, and what is ignored
//	dates.go       the spellings of an expiry
//	body.go        the body: its size and compression
//	document.go    JSON in, as it was sent
//	input.go       the members of a body
//	commit.go      a write, and the wait for peers to store it
//	answer.go      JSON out
//	stream.go      answers that are sent in parts
//	problem.go     all answers that are errors
//
// The rest is one file for each group of operations.
//
// # Guarantees
//
// Every error is an RFC 9457 problem. Its type is /problems/ and a stable name, and its
// detail says what to do. A status of 4xx or 503 means that nothing was
// written; 504 means that the write may stand. No input leads to a 500.
//
// X-Version-Vector, and version_vector in the body, never claim more than the
// answer shows: of a read, the vector is taken before the row; of a write, it is
// the one that the commit made. That of a text names exactly what is shown, as
// edits count letters by it.
//
// # Failures
//
// If an answer cannot be finished, the server breaks the connection, so that the client does
// not take a part for the whole. After a panic it answers 500, or 504 to a write.
//
// The server reuses the memory of a request, headers and path included, for the next
// one: whatever is kept is a copy.
//
// Without its database a region answers 503, or 504 once a write was submitted. A region that
// is not ready (I13) refuses everything that touches state, and still answers
// /healthz, /readyz, /status, /metrics, /openapi.json, /digest, /ledger, /conflicts, /log
// and /snapshot.
package api
