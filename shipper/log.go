package shipper

import (
	"context"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
)

// Log is a log to ship, with its source and destination.
type Log struct {
	Origin       crdt.Origin
	Outbox       Outbox
	Stream       Stream
	StartedEmpty bool // this process created the log, so it is normal that the stream does not exist yet
}

// Outbox is the database table that holds the region's committed log entries.
type Outbox interface {
	// ReadAfter returns about maxBytes of consecutive entries after seq, and at least one if any exists. It returns
	// region.ErrTrimmed if entry seq+1 was deleted.
	ReadAfter(ctx context.Context, seq uint64, maxBytes int) ([]region.EncodedEntry, error)
	// Bounds returns the range of log entries in the outbox, and the positions of the peers.
	Bounds(ctx context.Context) (OutboxBounds, error)
}

// OutboxBounds describes which entries the outbox holds, and which of them the peers still need.
type OutboxBounds struct {
	FirstNeededByPeers uint64          // first entry that a registered peer may need; Head+1 if there is none
	FirstRetained      uint64          // first entry in the outbox; Head+1 if the outbox is empty
	Head               uint64          // last entry of the log
	HeadChecksum       region.Checksum // checksum of entry Head, which may already be deleted from the outbox
	NextSeqByPeer      []uint64        // for each peer, the first entry that the peer has not stored
}

// Stream is the cache of the log that peers read. It is implemented by stream.Log.
type Stream interface {
	Tail(ctx context.Context) (stream.Tail, error)
	Read(ctx context.Context, seq uint64) (region.EncodedEntry, error)
	Publish(ctx context.Context, records []region.EncodedEntry) error
	Trim(ctx context.Context, first uint64) error
	Recreate(ctx context.Context, first uint64) error
	ExposeToPeers(ctx context.Context) error
}
