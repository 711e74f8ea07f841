package request

import "uuid"

// NewIdempotencyKey returns a UUIDv7 (RFC 9562), which begins with the time in milliseconds. Such keys are neighbours
// in a region's index, so storing one rarely needs a read from disk.
func NewIdempotencyKey() string { return uuid.NewV7().String() }
