package node

import (
	"context"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/shipper"
)

// ship ships the own log, one epoch after the other. Before that it salvages what the stream still
// has of an earlier one.
func (n *Node) ship(ctx context.Context) error {
	if !n.waitOpen(ctx) {
		return nil
	}
	since := time.Now()
	var unused crdt.Origin // the log that was empty when its stream was first looked for
	for ctx.Err() == nil {
		local := n.tracker.Local()
		if !local.Log.Permits(recovery.Ship) { // a stream that is rebuilt first would vouch for the database (I18)
			pause(ctx, examinePause)
			continue
		}
		if local.Head.Seq == 0 {
			unused = local.Origin
		}
		tail, err := n.tail(ctx, local.Origin)
		if err != nil {
			n.excuse(local.Origin, since, err)
			pause(ctx, salvagePause)
			continue
		}
		if why := contradiction(tail, local.Origin, local.Head); why != "" {
			n.writer.Contradict(local.Origin, tail.Origin.Epoch, why) // it may have asked before the stream was readable
			_ = n.tracker.WaitEnd(ctx, local.Origin)
			continue
		}
		n.salvage(ctx, local.Origin)
		if err := n.shipEpoch(ctx, local.Origin, unused == local.Origin); err != nil {
			return err
		}
		since = time.Now()
	}
	return nil
}

// shipEpoch ships one log until it has ended.
func (n *Node) shipEpoch(ctx context.Context, origin crdt.Origin, unused bool) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		_ = n.tracker.WaitEnd(ctx, origin)
		cancel()
	}()
	return n.shipper.Run(ctx, shipper.Log{
		Origin: origin, Outbox: outbox{n, origin}, Stream: guarded{n.stream.Log(origin), n}, New: unused,
	})
}

// guarded is a stream that is not replaced while it shows that the database is an older copy, put in
// place under a running process. The writer will notice that too and begin a new epoch.
type guarded struct {
	Log
	node *Node
}

func (g guarded) Recreate(ctx context.Context, first uint64) error {
	tail, err := g.Tail(ctx)
	if err != nil {
		return err
	}
	e, err := region.Decode(tail.Last.Payload)
	readable := err == nil && e.Origin == tail.Origin && e.Seq == tail.Last.Seq
	local := g.node.tracker.Local()
	if why := contradiction(tail, local.Origin, local.Head); why != "" && readable {
		return fmt.Errorf("the stream is kept because it may have entries that the database lacks: %s", why)
	}
	return g.Log.Recreate(ctx, first)
}

// evidencePatience is shorter than the time for which the writer, which waits for evidence, may stand
// still (I13).
const evidencePatience = 3 * time.Second

// examinePause is how often the shipper looks whether the writer has asked for evidence.
const examinePause = 20 * time.Millisecond

// evidence returns the epoch in the stream that the last process left, and why the database is an
// older copy, "" if it is not (I14). If the stream cannot be read in time, the database counts as
// one: a new epoch follows, and its stock is frozen.
func (n *Node) evidence(ctx context.Context, origin crdt.Origin, head region.Head) recovery.StreamCheck {
	ctx, cancel := context.WithTimeout(ctx, evidencePatience)
	defer cancel()
	for {
		tail, err := n.tail(ctx, origin)
		if err == nil {
			why := contradiction(tail, origin, head)
			// A stream that is being refilled may end long before the log did, and so would confirm an older database (I18).
			whole := why == "" && tail.Origin == origin && tail.Damage == "" && !tail.Refill
			behind := 0 < tail.Origin.Epoch && tail.Origin.Epoch < origin.Epoch
			return recovery.StreamCheck{Rollback: recovery.Rollback{Epoch: tail.Origin.Epoch, Reason: why}, Confirms: whole, EarlierEpoch: behind}
		}
		if !pause(ctx, salvagePause) {
			n.cfg.Logger.Warn("cannot read the stream to check whether the database is an older copy; assuming that it is",
				region.EntryAttr(origin, head.Seq), "err", err)
			return recovery.StreamCheck{Rollback: recovery.Rollback{Reason: fmt.Sprintf("it may have more than the database: %v", err)}}
		}
	}
}

// freeze has the region treat its database as an older copy, so that it opens a new till. It returns the former one.
func (n *Node) freeze(ctx context.Context) (crdt.Origin, error) {
	for till := n.tracker.Local().Till; ; {
		local := n.tracker.Local()
		if local.Till != till {
			return till, nil
		}
		n.writer.Contradict(local.Origin, 0, "an operator has frozen its stock")
		if err := n.tracker.WaitEnd(ctx, local.Origin); err != nil {
			return till, err
		}
	}
}

func (n *Node) tail(ctx context.Context, origin crdt.Origin) (stream.Tail, error) {
	tail, err := n.stream.Log(origin).Tail(ctx)
	if err != nil {
		err = fmt.Errorf("%w: %w", errUnreadable, err)
	}
	return tail, err
}

// contradiction returns what in a stream shows that the database, which ends at head, is an older
// copy.
func contradiction(tail stream.Tail, origin crdt.Origin, head region.Head) string {
	last := tail.Last.Seq
	if last == 0 && tail.Damage == "" { // its entries were deleted by age
		last = max(tail.Next, 1) - 1
	}
	switch {
	case tail.Origin.Epoch > origin.Epoch:
		return fmt.Sprintf("the stream holds epoch %d, the database has %d", tail.Origin.Epoch, origin.Epoch)
	case tail.Origin != origin:
		return ""
	case last > head.Seq:
		return fmt.Sprintf("the stream holds the log up to %d, the database ends at %d", last, head.Seq)
	case last == 0 || last < head.Seq:
		return ""
	}
	e, err := region.Decode(tail.Last.Payload)
	if err != nil || e.Checksum == head.Checksum {
		return "" // the shipper replaces a damaged stream
	}
	return fmt.Sprintf("the stream ends in another entry %d than the database", e.Seq)
}
