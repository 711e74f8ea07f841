// Package index defines secondary indexes, the encoding of their entries, and the ranges that queries scan. It does
// no I/O.
//
// An index is a sorted set of entries. An entry consists of a record's indexed values and its key, encoded so that
// bytewise order is the order of the index. Each region derives its entries from its own rows, so they are in no log,
// digest or snapshot.
//
//	state   derives the changed entries from the changed rows of each transaction
//	store   keeps each index in a table with one B-tree, and scans it
//	gc      creates, builds and drops indexes until the Catalog matches topology.yaml
package index
