// Package api is a region's HTTP interface: a handler parses a request with package contract, calls package service,
// and renders the result as JSON. It holds no state but buffers.
//
//	server.go      the server's limits, and requests that cannot be read
//	routes.go      the handler of each route
//	call.go        one request: what is checked, in which order
//	deadlines.go   request timeouts
//	options.go     the headers that set options: vector, acknowledgement, waits
//	body.go        the body: its size and compression
//	records.go     reading a record
//	write.go       writing a record
//	response.go    JSON encoding, and streamed responses
//	problem.go     all error responses
//
// The rest is one file for each group of operations.
//
// # Guarantees
//
// Every error is an RFC 9457 problem. Its type is /problems/ and a stable name, and its detail says what to do. A
// status of 4xx or 503 means that nothing was written; 504 means that the write may have taken effect. No input leads
// to a 500.
//
// A response includes the effects of at least the writes in its version vector (the header X-Version-Vector, and
// version_vector in the body); see service.Request.
//
// # Failures
//
// If a response cannot be completed, the server closes the connection, so that the client notices the truncation. After
// a panic it responds with 500, or with 504 to a write.
//
// The server reuses the memory of a request, including its headers and path, so any retained data must be copied.
//
// Without its database a region responds with 503, or with 504 once a write was submitted. A region that is not ready
// (I13) rejects reads and writes of records, but still serves /healthz, /readyz, /status, /metrics, /openapi.json,
// /digest, /ledger, /conflicts, /log and /snapshot.
package api
