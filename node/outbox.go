package node

import (
	"context"
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/shipper"
)

// readLog reads entries of the given log from the database. For the region's current log it returns only entries that
// the writer knows to be durable. A newer entry may already be visible in the database, but must not reach peers while
// its write can still be reported to the client as failed (I1).
func (n *Node) readLog(ctx context.Context, log crdt.Origin, from uint64, maxBytes int) ([]region.EncodedEntry, error) {
	before := n.tracker.Local() // After a failover, the number of an entry that was not durable is used again.
	records, err := n.store.ReadLog(ctx, log, from, maxBytes)
	local := n.tracker.Local()
	switch {
	case err != nil || log.Region != n.cfg.Region:
		return records, err
	case before == nil:
		return nil, fmt.Errorf("%w: it is not open yet", region.ErrUnavailable)
	case log == local.Origin:
		records = slices.DeleteFunc(records, func(r region.EncodedEntry) bool { return r.Seq > min(before.Stored[log], local.Head.Seq) })
	}
	return records, nil
}

// outbox implements shipper.Outbox.
type outbox struct {
	node   *Node
	origin crdt.Origin
}

func (o outbox) ReadAfter(ctx context.Context, seq uint64, maxBytes int) ([]region.EncodedEntry, error) {
	records, err := o.node.readLog(ctx, o.origin, seq+1, maxBytes)
	for i, r := range records {
		records[i].Traced = o.node.writer.IsEntryTraced(region.Position{Origin: o.origin, Seq: r.Seq})
	}
	return records, err
}

func (o outbox) Bounds(ctx context.Context) (n shipper.OutboxBounds, err error) {
	floors, err := o.node.store.FirstRetainedSeqs(ctx)
	if err != nil {
		return n, err
	}
	head := o.node.tracker.Local().Head
	n = shipper.OutboxBounds{FirstRetained: max(floors[o.origin], 1), Head: head.Seq, HeadChecksum: head.Checksum}
	n.FirstNeededByPeers = max(n.FirstRetained, o.node.tracker.View().StoredByAll()+1)
	for _, p := range o.node.tracker.View().Peers() {
		n.NextSeqByPeer = append(n.NextSeqByPeer, p.Stored[o.origin]+1)
	}
	return n, nil
}
