// Package snapshot encodes and decodes a region's whole state, as GET /snapshot sends it.
//
//	stream  "pangea snapshot" · version · frames
//	frame   length of the body (4 bytes, big endian) · kind · body · checksum
//
//	header  region.SnapshotHeader as JSON; the first frame
//	rows    state.Row after state.Row, about 64 KiB of them; any number of frames
//	entry   one payload that the donor stores and has not applied; any number
//	end     how many rows and entries there were; the last frame, and nothing follows
//
// Numbers in a body are varints, strings follow their length, and an origin is its
// index among the logs of the header, in order. row.go has the layout of a row of each class.
//
// # Guarantees
//
// The checksum of a frame is chained from the frame before, as that of an entry is. Who reads Rows and
// then Waiting without an error has all that was written: a stream that ends early, is damaged, was put
// together from two or has more data after its end is an error. Rows come in the order of state.Row.
//
// Either side holds one frame in memory, of at most 2 MiB. A row or an entry must fit in one.
package snapshot
