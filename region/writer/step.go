package writer

import (
	"context"
	"math"
	"time"

	"github.com/pangea-db/pangea/region/schedule"
)

// txTimeout bounds one transaction. A commit takes that long only if the database or its standby does not respond.
const txTimeout = 30 * time.Second

// step runs the transaction that is due, or waits until one is.
func (w *Writer) step(ctx context.Context) error {
	w.receiveDeliveries()
	w.setAcceptsDeliveries(!w.tracker.View().StoppedStoringEntries() && (w.acceptsDeliveries || !w.tracker.MayNeedSnapshot()))
	if !w.acceptsDeliveries {
		w.refuseDeliveries()
	}
	if w.refusesBatches.Load() {
		w.queues.refuseWritesOf(schedule.Batches)
	}
	w.detectProcessPause()
	select {
	case j := <-w.snapshotInstalls:
		return w.runInstall(ctx, j)
	default:
	}
	now := time.Now()
	w.measureMergeWaits(now)
	kind, at, isWaiting := w.nextTransaction(now)
	switch {
	case !now.Before(w.nextPinAttemptAt):
		return w.pinNextPrefixes(ctx)
	case now.Sub(w.nextTickAt) > maxTickDelay:
		return w.runTick(ctx, now)
	case isWaiting && !at.After(now):
		return withTxTimeout(ctx, func(ctx context.Context) error { return w.runTransaction(ctx, kind, now) })
	case !now.Before(w.nextTickAt):
		return w.runTick(ctx, now)
	case isWaiting && at.Before(w.nextTickAt):
		return w.waitForWork(ctx, at)
	default:
		return w.waitForWork(ctx, w.nextTickAt)
	}
}

// nextTransaction asks the scheduler what to do next, and when.
func (w *Writer) nextTransaction(now time.Time) (kind schedule.Kind, at time.Time, isWaiting bool) {
	w.mayHaveEntriesToApply = w.prefetchEnded.Swap(false) || w.mayHaveEntriesToApply
	q := schedule.Queues{Length: w.queues.lengths(), MergeIsSmall: w.mayAppend() && w.canPiggybackMerge()}
	if w.hasEntriesToMerge() {
		q.Length[schedule.Merges] = 1
	}
	if q.Length[schedule.Batches] > 0 {
		w.scheduler.PeerLag = w.tracker.View().LagOfHealthyPeers()
	}
	return w.scheduler.Next(now, q)
}

// runTransaction commits the waiting requests, or one slice of another kind of work. A returned error makes the writer
// reconnect to the database.
func (w *Writer) runTransaction(ctx context.Context, kind schedule.Kind, now time.Time) (err error) {
	if kind != schedule.Requests {
		w.queues.reorder(kind)
	}
	if r := w.queues.first(kind); r != nil && r.task != nil {
		w.queues.pop(kind)
		return w.runTask(ctx, r)
	}
	t, commits, maxRows := schedule.Transaction{Kind: kind, Start: now}, w.session.Head().CommitCount, math.MaxInt
	if kind != schedule.Requests {
		maxRows = min(w.scheduler.Rows(kind, now), w.cfg.MaxRowsPerSlice)
	}
	if kind == schedule.Merges {
		t.Rows, err = w.mergeRemoteEntries(ctx, maxRows)
		t.MergeWasFull = w.lastMergeHitLimit
	} else {
		g := &commitGroup{kind: kind, maxRows: maxRows}
		g.withRequests = kind == schedule.Batches && w.scheduler.RequestsJoinBatches(w.queues.lengths()[schedule.Requests])
		t.WithRequests, err = g.withRequests, w.appendWrites(ctx, g)
		t.Rows, t.WithMerge, t.ExpectedRequests = g.rows+rowsOfEntries(g.piggybackedMerge.toApply...), !g.piggybackedMerge.empty(), g.expectedRequests
	}
	t.MergeIsPending = w.hasEntriesToMerge() || w.deliveriesInProgress.Load() > 0
	t.Committed = w.session.Head().CommitCount > commits
	w.recordTransaction(t)
	return err
}

// withTxTimeout calls do with a context that ignores the cancellation of ctx, and expires after txTimeout.
func withTxTimeout(ctx context.Context, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), txTimeout)
	defer cancel()
	return do(ctx)
}

// waitForWork blocks until a request, delivery or snapshot arrives, or until the time due.
func (w *Writer) waitForWork(ctx context.Context, due time.Time) error {
	if len(w.pendingPins) > 0 && w.nextPinAttemptAt.Before(due) {
		due = w.nextPinAttemptAt
	}
	wait := time.Until(due)
	if len(w.pendingDeliveries) > 0 { // mayStore depends on the time.
		wait = min(wait, blockedLogTimeout/2)
	}
	w.wakeTimer.Reset(wait)
	defer w.wakeTimer.Stop()
	select {
	case <-ctx.Done():
	case <-w.wakeTimer.C:
	case <-w.queues.wake:
	case d := <-w.deliveries:
		w.pendingDeliveries = append(w.pendingDeliveries, d)
	case j := <-w.snapshotInstalls:
		return w.runInstall(ctx, j)
	}
	return nil
}
