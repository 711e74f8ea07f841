// Package region defines the types that the components of a region share. Its subpackages are those components. None of
// them is a stable API: applications use package client.
//
//	Class     the rule by which concurrent writes merge       (class.go)
//	Write     a client's request to change state              (write.go)
//	Event     one change that a committed write made          (event.go)
//	Entry     the events of one group commit, as a log entry  (entry.go, codec.go)
//	Report    the status that a region sends to its peers     (report.go)
//
// The subpackages are:
//
//	api        the HTTP interface
//	bootstrap  fetches a peer's snapshot for a region that needs one
//	election   elects the leaders for handles, by Paxos
//	eraser     carries out erasures
//	escrow     transfers stock between regions
//	feed       the change feed
//	gc         garbage collection and retention
//	handles    claims, releases and reservations of unique names
//	index      definitions, entries and queries of secondary indexes
//	openapi    the OpenAPI specification
//	position   tracks what each region has stored and applied
//	recovery   the state machine of recovery after a restart or a restore
//	rowcache   caches recently used rows
//	snapshot   the encoding of a region's whole state
//	state      applies writes and entries to rows, in memory
//	store      all access to Postgres
//	stream     all access to NATS
//	topology   loads and validates topology.yaml
//	trace      logs the steps of traced requests
//	trust      TLS, authentication and authorization
//	witness    the tie-breaking voter for two regions
//	writer     the single goroutine that commits changes
//
// Package shipper publishes a region's log, package applier consumes the logs of its peers, and package node assembles all
// components into one process.
//
// This package does no I/O and keeps no state. The invariants I1 to I19, which comments cite by number, are listed in
// docs/guarantees.md.
package region
