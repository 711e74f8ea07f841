package request

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"time"
)

// NewIdempotencyKey returns a UUIDv7 (RFC 9562): the time in milliseconds, followed by 74 random bits. Keys that begin
// with the time are neighbours in a region's index, so storing one rarely needs a read from disk.
//
// It uses no UUID package, so that the client depends only on the standard library.
func NewIdempotencyKey() string {
	var id [16]byte
	binary.BigEndian.PutUint64(id[:], uint64(time.Now().UnixMilli())<<16)
	rand.Read(id[6:])
	const version, variant = 0x70, 0x80
	id[6], id[8] = id[6]&0x0f|version, id[8]&0x3f|variant
	return fmt.Sprintf("%x-%x-%x-%x-%x", id[:4], id[4:6], id[6:8], id[8:10], id[10:])
}
