package shipper

import (
	"context"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
)

// Log is a log to ship, with its source and destination.
type Log struct {
	Origin crdt.Origin
	Outbox Outbox
	Stream Stream
	New    bool // the log was empty when its stream was first looked for, which need not exist yet
}

// Outbox is the log in the region's database.
type Outbox interface {
	// After returns consecutive entries after seq, about maxBytes of them and at least one if
	// there is one. It returns region.ErrTrimmed if the outbox begins later.
	After(ctx context.Context, seq uint64, maxBytes int) ([]region.Record, error)
	// Needs returns what the stream should hold.
	Needs(ctx context.Context) (Needs, error)
}

// Needs are the entries that the stream should hold.
type Needs struct {
	Floor    uint64          // the lowest one that a registered peer may need; Head+1 if there is none
	Kept     uint64          // the first one in the outbox; Head+1 if there is none
	Head     uint64          // the last one
	Checksum region.Checksum // of the last one, which may be gone from the outbox
	Wanted   []uint64        // the first one that each peer has not stored
}

// Stream is the cache of the log that peers read: a stream.Log.
type Stream interface {
	Tail(ctx context.Context) (stream.Tail, error)
	Read(ctx context.Context, seq uint64) (region.Record, error)
	Publish(ctx context.Context, records []region.Record) error
	Trim(ctx context.Context, first uint64) error
	Recreate(ctx context.Context, first uint64) error
	Offer(ctx context.Context) error
}
