// Package region has the types that all other packages share.
//
//	Class     how concurrent writes merge        (class.go)
//	Write     what a client asked for            (write.go)
//	Event     what a committed write did         (event.go)
//	Entry     one group commit, one log message  (entry.go, codec.go)
//	Report    what a region tells its peers      (report.go)
//
// A write becomes events when it commits; a commit's events form one entry; the
// entry is one outbox row, one JetStream message and one unit of apply. The code
// that moves them:
//
//	region/api      HTTP in, Write out
//	region/writer   the one goroutine that changes state
//	region/store    the only package with SQL
//	region/rowcache the rows that were used last
//	region/stream   the only package of a region with NATS
//	region/position who has applied what: waits, acknowledgements, freshness
//	region/handles  ownership and forwarding
//	region/snapshot all of a region's state on the wire
//	region/bootstrap     a peer's snapshot, for a region that needs one
//	shipper         outbox to stream
//	applier         peers' streams to writer
//	node            one region, put together
//
// This package does no I/O and keeps no state. The invariants I1 to I17, which the
// code cites by number, are listed in docs/guarantees.md.
package region
