// Package wire encodes the types of package crdt for log entries and snapshots, and decodes them from untrusted input.
// Entries are stored permanently, so the encoding must not change. Numbers are varints, and strings are
// length-prefixed.
//
// The package is pure. A Reader never panics, and allocates at most a fixed multiple of the size of its input. The
// caller defines the order and meaning of the values.
package wire
