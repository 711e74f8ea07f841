package node

import (
	"context"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/shipper"
)

// runShipper publishes the region's log to its stream, one epoch after another. Before each epoch it recovers any
// entries of an earlier epoch that the stream holds and the database lacks.
func (n *Node) runShipper(ctx context.Context) error {
	if !n.waitDatabaseOpen(ctx) {
		return nil
	}
	since := time.Now()
	var lastEmptyLog crdt.Origin // the latest log seen while it was empty; it is normal for that log to have no stream yet
	for ctx.Err() == nil {
		local := n.tracker.Local()
		// Wait until the writer has compared the stream with the database. Shipping could rebuild the stream from the
		// database, and so destroy the signs of a rollback (I18).
		if !local.OwnLogState.Permits(recovery.MayShipLog) {
			poll.Sleep(ctx, streamCheckPollInterval)
			continue
		}
		if local.Head.Seq == 0 {
			lastEmptyLog = local.Origin
		}
		loop := n.watchdog.Loop(shipper.LoopName)
		loop.Begin()
		tail, err := n.streamTail(ctx, local.Origin)
		loop.End(err)
		if err != nil {
			n.allowServingIfReplayBlocked(local.Origin, since, err)
			poll.Sleep(ctx, replayMinBackoff)
			continue
		}
		if why := detectRollback(tail, local.Origin, local.Head); why != "" {
			n.writer.ReportRollback(local.Origin, tail.Origin.Epoch, why) // the writer's own check may have run before the stream was readable
			_ = n.tracker.WaitLogEnded(ctx, local.Origin)
			continue
		}
		n.replayStream(ctx, local.Origin)
		if err := n.shipEpoch(ctx, local.Origin, lastEmptyLog == local.Origin); err != nil {
			return err
		}
		since = time.Now()
	}
	return nil
}

// shipEpoch publishes the given log to the region's stream, until the region starts a new epoch or ctx ends.
func (n *Node) shipEpoch(ctx context.Context, origin crdt.Origin, startedEmpty bool) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		_ = n.tracker.WaitLogEnded(ctx, origin)
		cancel()
	}()
	return n.shipper.Run(ctx, shipper.Log{
		Origin: origin, Outbox: outbox{n, origin}, Stream: rollbackGuardedLog{n.stream.Log(origin), n, origin}, StartedEmpty: startedEmpty,
	})
}

// rollbackGuardedLog wraps the region's stream, and refuses to recreate it while it is ahead of the database. That happens if
// the database is rolled back while the process runs, and the stream may then have the only copy of the lost entries.
// The writer detects the rollback too, and starts a new epoch.
type rollbackGuardedLog struct {
	Log
	node   *Node
	origin crdt.Origin // the log that is being shipped
}

func (g rollbackGuardedLog) Recreate(ctx context.Context, first uint64) error {
	tail, err := g.Tail(ctx)
	if err != nil {
		return err
	}
	e, err := region.Decode(tail.LastEntry.Payload)
	readable := err == nil && e.Origin == tail.Origin && e.Seq == tail.LastEntry.Seq
	local := g.node.tracker.Local()
	if local.Origin != g.origin { // The shipper of this log is about to be cancelled.
		return fmt.Errorf("the stream is kept until it is replayed, because the log %s has ended", g.origin)
	}
	if why := detectRollback(tail, local.Origin, local.Head); why != "" && readable {
		return fmt.Errorf("the stream is kept because it may have entries that the database lacks: %s", why)
	}
	return g.Log.Recreate(ctx, first)
}

// streamCheckTimeout bounds the rollback check of the stream. The check blocks the writer, so it must end before the
// blocked writer makes the region unready (I13).
const streamCheckTimeout = 3 * time.Second

// streamCheckPollInterval is how often the shipper polls whether the stream has been checked for a rollback.
const streamCheckPollInterval = 20 * time.Millisecond

// checkStreamForRollback detects a database rollback by comparing the database with the stream that the previous process left
// (I14). origin is the database's current log, and head is the end of that log.
//
// If the stream cannot be read in time, it assumes a rollback. The region then starts a new epoch, and stops selling
// the stock in its old escrow account. If the process has found all its commits, the writer first repeats the check.
func (n *Node) checkStreamForRollback(ctx context.Context, origin crdt.Origin, head region.LogHead) recovery.StreamCheck {
	ctx, cancel := context.WithTimeout(ctx, streamCheckTimeout)
	defer cancel()
	for {
		tail, err := n.streamTail(ctx, origin)
		if err == nil {
			why := detectRollback(tail, origin, head)
			// A stream that was still being rebuilt from the database may lack the newest entries, so it cannot rule
			// out a rollback (I18).
			whole := why == "" && tail.Origin == origin && tail.DamageReason == "" && !tail.Refilling
			behind := 0 < tail.Origin.Epoch && tail.Origin.Epoch < origin.Epoch
			return recovery.StreamCheck{Rollback: recovery.Rollback{HighestKnownEpoch: tail.Origin.Epoch, Reason: why}, MatchesDatabase: whole, HoldsEarlierEpoch: behind}
		}
		if !poll.Sleep(ctx, replayMinBackoff) {
			n.cfg.Logger.Warn("cannot read the stream to check whether the database was rolled back; if that lasts, it counts as a rollback",
				region.EntryAttr(origin, head.Seq), "err", err)
			return recovery.StreamCheck{Rollback: recovery.Rollback{Reason: fmt.Sprintf("it may have more than the database: %v", err)}, Unreadable: true}
		}
	}
}

// freezeStock stops the region from selling the stock that it currently holds. It makes the region treat its database
// as rolled back, so that the region opens a new, empty escrow account. It returns the previous account.
func (n *Node) freezeStock(ctx context.Context) (crdt.Origin, error) {
	for account := n.tracker.Local().EscrowAccount; ; {
		local := n.tracker.Local()
		if local.EscrowAccount != account {
			return account, nil
		}
		n.writer.ReportRollback(local.Origin, 0, "an operator has frozen its stock")
		if err := n.tracker.WaitLogEnded(ctx, local.Origin); err != nil {
			return account, err
		}
	}
}

func (n *Node) streamTail(ctx context.Context, origin crdt.Origin) (stream.Tail, error) {
	tail, err := n.stream.Log(origin).Tail(ctx)
	if err != nil {
		err = fmt.Errorf("%w: %w", errStreamUnreadable, err)
	}
	return tail, err
}

// detectRollback returns a description of how the stream's tail shows that the database was rolled back, or "" if it
// does not. The database's log is origin, and ends at head.
func detectRollback(tail stream.Tail, origin crdt.Origin, head region.LogHead) string {
	last := tail.LastEntry.Seq
	if last == 0 && tail.DamageReason == "" { // the stream is empty because retention has trimmed all of its entries
		last = max(tail.NextSeq, 1) - 1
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
	e, err := region.Decode(tail.LastEntry.Payload)
	if err != nil || e.Checksum == head.Checksum {
		return "" // an undecodable entry is no sign of a rollback; the shipper rebuilds a damaged stream
	}
	return fmt.Sprintf("the stream ends in another entry %d than the database", e.Seq)
}
