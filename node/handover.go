package node

import (
	"context"
	"errors"
	"time"
)

// writeHandoverTimeout bounds how long a stopping region waits for its last writes to end and to reach its peers.
const writeHandoverTimeout = 20 * time.Second

// HandOverWrites makes the region refuse writes for good, and waits until its reachable peers have those that it has
// acknowledged. It gives up after writeHandoverTimeout, or when ctx ends. It does nothing in a world of one region.
//
// The region must keep responding meanwhile. Routers otherwise take it for lost, and stop requiring its writes of the
// next region.
func (n *Node) HandOverWrites(ctx context.Context) {
	if len(n.topology.Load().Peers(n.cfg.Region)) == 0 {
		return
	}
	limited, cancel := context.WithTimeout(ctx, writeHandoverTimeout)
	defer cancel()
	writing, stop := context.WithTimeout(ctx, writeHandoverTimeout/2) // A slow client must leave time to replicate.
	defer stop()
	if err := errors.Join(n.api.StopWrites(writing), n.tracker.WaitOwnLogsReplicated(limited)); err != nil && ctx.Err() == nil {
		n.cfg.Logger.Warn("a peer may lack the last writes of this stopping region", "limit", writeHandoverTimeout)
	}
}
