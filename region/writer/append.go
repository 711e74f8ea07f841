package writer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/store"
)

// appendWrites fills g with queued writes, and commits them. The log must first pass the rollback check (I14). A small
// merge joins a commit of requests.
func (w *Writer) appendWrites(ctx context.Context, g *commitGroup) error {
	if !w.mayAppend() {
		if err := w.stepRecovery(ctx, recovery.WriteWaiting); err != nil {
			return err
		}
	}
	if !w.mayAppend() {
		w.queues.refuseWrites()
		return nil
	}
	if err := w.stepRecovery(ctx, recovery.Appending); err != nil || !w.mayAppend() {
		return err
	}
	if g.withRequests {
		w.fillGroup(g, schedule.Requests)
		g.maxRows += g.rows
	}
	if w.fillGroup(g, g.kind); len(g.writes) == 0 {
		return nil
	}
	if (g.kind == schedule.Requests || g.withRequests) && w.canPiggybackMerge() {
		g.piggybackedMerge = w.takeDeliveries()
		g.piggybackedMerge.toApply = w.selectEntriesToApply(min(w.scheduler.SmallMergeRows(), w.cfg.MaxRowsPerSlice))
	}
	return w.appendGroup(ctx, g)
}

// appendGroup commits the group of writes g, and sends the results to their callers. A returned error makes the writer
// reconnect to the database.
func (w *Writer) appendGroup(ctx context.Context, g *commitGroup) error {
	start := time.Now()
	if start.Before(w.disk.retryAt) {
		g.fail(w.disk.refusal)
		return nil
	}
	if !w.mayAppend() { // On a retry, entries merged since the first attempt may have revealed a rollback.
		g.fail(region.ErrUnavailable)
		return nil
	}
	c, err := w.planCommit(ctx, g)
	if err == nil && c != nil {
		noClientWaiting := g.needsNoPeerAck()
		for _, e := range c.LocalEntries {
			e.NoClientWaiting, e.IsBulk = noClientWaiting, g.kind == schedule.Batches
			w.markTraced(g, e)
		}
		if err = w.commit(ctx, c, g.piggybackedMerge.toApply...); err == nil {
			g.logCommitted(c.LocalEntries)
		}
	}
	if !g.piggybackedMerge.empty() && store.IsStatementError(err) {
		return w.retryWritesAndMergeSeparately(ctx, g, err)
	}
	w.noteMergeError(g.piggybackedMerge, err)
	w.finishDeliveries(g.piggybackedMerge, err)
	if err != nil {
		return w.handleGroupError(ctx, g, c, err)
	}
	if !g.piggybackedMerge.empty() {
		w.recordMergeSuccess(g.piggybackedMerge, start)
	}
	g.expectedRequests = w.queues.countCommit(g.kind, g.numRequests())
	g.sendResults()
	w.metrics.localTx.observe(len(g.writes), time.Since(start))
	return nil
}

// handleGroupError handles a failure to plan or commit a group of writes. If the commit's outcome is unknown, the
// writer looks it up after reconnecting. If the database rejected the data, the writes are retried one by one.
func (w *Writer) handleGroupError(ctx context.Context, g *commitGroup, c *store.Commit, err error) error {
	switch {
	case errors.Is(err, store.ErrUnknownOutcome) && len(c.LocalEntries) > 0:
		g.inDoubtEntries, g.headBeforeCommit, w.inDoubtGroup = c.LocalEntries, w.session.Head(), g
		return err
	case store.IsDiskFull(err):
		w.noteDiskFull(err)
		w.publishState() // Announce the full disk, which makes the region ineligible as a leader.
		g.fail(w.disk.refusal)
	case store.IsDataError(err) && len(g.writes) > 1:
		return w.retryWritesOneByOne(ctx, g)
	case store.IsDataError(err):
		g.fail(fmt.Errorf("%w: %w", region.ErrRejected, err))
	default:
		g.fail(store.WrapAsNothingWritten(err))
		if !store.IsLockTimeout(err) && !store.IsStatementDenied(err) {
			return err
		}
	}
	return nil
}

// retryWritesAndMergeSeparately handles a failed transaction that combined local writes with peers' entries. Either part may have
// caused the error, so each is retried in its own transaction. The peers' entries are not retried after a lock timeout
// or on a full disk.
func (w *Writer) retryWritesAndMergeSeparately(ctx context.Context, g *commitGroup, err error) error {
	with := g.piggybackedMerge
	g.piggybackedMerge = mergeBatch{}
	if !store.IsLockTimeout(err) && !store.IsDiskFull(err) {
		err = w.commitMerge(ctx, &with, w.scheduler.SmallMergeRows())
	}
	if err := w.finishMerge(ctx, with, err); err != nil {
		g.fail(store.WrapAsNothingWritten(err))
		return err
	}
	return w.appendGroup(ctx, g)
}

// retryWritesOneByOne commits the writes of a refused group one by one, so that only the write that caused the error fails.
func (w *Writer) retryWritesOneByOne(ctx context.Context, g *commitGroup) error {
	for i := range g.writes {
		if err := w.appendGroup(ctx, &commitGroup{kind: g.kind, writes: g.writes[i : i+1]}); err != nil {
			rest := &commitGroup{writes: g.writes[i+1:]}
			rest.fail(store.WrapAsNothingWritten(err))
			return err
		}
	}
	return nil
}
