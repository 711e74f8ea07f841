package applier

import (
	"context"
	"time"

	"github.com/pangea-db/pangea/region/stream"
)

// Peer is the connection to a peer's stream. Its methods, and those of a Session, are documented in package
// stream.
type Peer interface {
	LinkUp() <-chan struct{}
	Connected() bool
	State(ctx context.Context) (stream.State, error)
	Open(ctx context.Context, state stream.State, after uint64) (Session, error)
}

// Session reads messages from a peer's stream. It is implemented by stream.Session.
type Session interface {
	Next(wait time.Duration) (m stream.Message, ok bool, err error)
	Err() error
	Close()
}

// StreamPeer adapts a *stream.Peer to the Peer interface.
type StreamPeer struct{ *stream.Peer }

// Open implements Peer.
func (p StreamPeer) Open(ctx context.Context, state stream.State, after uint64) (Session, error) {
	s, err := p.Peer.Open(ctx, state, after)
	if err != nil {
		return nil, err
	}
	return s, nil
}
