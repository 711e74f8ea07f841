package writer

import (
	"context"
	"time"
)

// txTimeout bounds one transaction. A commit takes that long only if the database or its standby does not respond.
const txTimeout = 30 * time.Second

// step runs the transaction that is due, or waits until one is.
func (w *Writer) step(ctx context.Context) error {
	w.pollQueues()
	w.setAcceptsDeliveries(!w.tracker.View().StoppedStoringEntries() && (w.acceptsDeliveries || !w.tracker.MayNeedSnapshot()))
	if !w.acceptsDeliveries {
		w.refuseDeliveries()
	}
	w.detectProcessPause()
	select {
	case j := <-w.snapshotInstalls:
		return w.runInstall(ctx, j)
	case t := <-w.tasks:
		return w.runTask(ctx, t)
	default:
	}
	now := time.Now()
	switch {
	case !now.Before(w.nextPinAttemptAt):
		return w.pinNextPrefixes(ctx)
	case now.Sub(w.nextTickAt) > maxTickDelay:
		return w.runTick(ctx, now)
	case w.isGroupCommitDue(now):
		return withTxTimeout(ctx, func(ctx context.Context) error {
			writes, err := w.appendWrites(ctx, w.canPiggybackMerge())
			w.pacer.schedule(now, time.Now(), w.cfg.MinGroupCommitInterval, writes)
			return err
		})
	case w.hasEntriesToMerge() && !now.Before(w.nextMergeAt):
		return withTxTimeout(ctx, w.mergeRemoteEntries)
	case !now.Before(w.nextTickAt):
		return w.runTick(ctx, now)
	default:
		return w.waitForWork(ctx, now)
	}
}

// isGroupCommitDue reports whether queued writes should be committed now. A merge that was due earlier goes first,
// unless it can share their transaction.
func (w *Writer) isGroupCommitDue(now time.Time) bool {
	at := w.pacer.nextCommitAt()
	if w.currentRequest == nil || now.Before(at) {
		return false
	}
	return !w.hasEntriesToMerge() || !w.nextMergeAt.Before(at) || w.mayAppend() && w.canPiggybackMerge()
}

// withTxTimeout calls do with a context that ignores the cancellation of ctx, and expires after txTimeout.
func withTxTimeout(ctx context.Context, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), txTimeout)
	defer cancel()
	return do(ctx)
}

func (w *Writer) hasEntriesToMerge() bool {
	return w.acceptsDeliveries && (len(w.pendingDeliveries) > 0 || w.mayHaveEntriesToApply)
}

// maxPiggybackedEvents bounds the remote events that are merged in a transaction of local writes. That many take about 3 ms.
const maxPiggybackedEvents = 200

// canPiggybackMerge reports whether the pending merge is small enough to share a transaction with local writes.
func (w *Writer) canPiggybackMerge() bool {
	if !w.hasEntriesToMerge() || w.lastMergeHitLimit || w.mergePauseReason != "" || !w.disk.fullSince.IsZero() {
		return false
	}
	for origin, p := range w.session.Positions() {
		if log := w.unappliedQueueOf(origin); p.Stored > p.Applied && len(log.entries) == 0 && !log.hasUnreadableEntry {
			return false // Some entries would first have to be read back from the database.
		}
	}
	n := 0
	for _, d := range w.pendingDeliveries {
		n += countEvents(d.entries)
	}
	return n <= maxPiggybackedEvents
}

// scheduleNextMerge schedules the next merge of peers' entries, given the size in events and the start time of the merge that
// has just finished.
func (w *Writer) scheduleNextMerge(events int, start time.Time) {
	w.pollQueues()                                                           // Pick up writes that arrived during the merge, because they delay the next merge.
	catchingUp := w.lastMergeHitLimit || events >= w.cfg.MaxEventsPerMerge/2 // A single peer's backlog arrives in batches of half the limit.
	if at := nextMergeAt(start, time.Now(), w.cfg.MinMergeInterval, events, catchingUp, w.currentRequest != nil); at.After(w.nextMergeAt) {
		w.nextMergeAt = at
	}
}

// requestQueue returns the channel of write requests. While a request is being processed it returns nil, which disables
// the select case. Further requests thus stay in the channel, whose capacity limits the queue.
func (w *Writer) requestQueue() <-chan *writeRequest {
	if w.currentRequest != nil {
		return nil
	}
	return w.requests
}

// pollQueues receives the next request and all pending deliveries, without blocking.
func (w *Writer) pollQueues() {
	for {
		select {
		case r := <-w.requestQueue():
			w.currentRequest = r
		case d := <-w.deliveries:
			w.pendingDeliveries = append(w.pendingDeliveries, d)
		default:
			return
		}
	}
}

// waitForWork blocks until a request, delivery, snapshot or task arrives, or until a timer is due.
func (w *Writer) waitForWork(ctx context.Context, now time.Time) error {
	due := w.nextTickAt
	if at := w.pacer.nextCommitAt(); w.currentRequest != nil && at.Before(due) {
		due = at
	}
	if w.hasEntriesToMerge() && w.nextMergeAt.Before(due) {
		due = w.nextMergeAt
	}
	if len(w.pendingPins) > 0 && w.nextPinAttemptAt.Before(due) {
		due = w.nextPinAttemptAt
	}
	w.wakeTimer.Reset(due.Sub(now))
	defer w.wakeTimer.Stop()
	select {
	case <-ctx.Done():
	case <-w.wakeTimer.C:
	case <-w.pacer.allArrived:
	case r := <-w.requestQueue():
		w.currentRequest = r
	case d := <-w.deliveries:
		w.pendingDeliveries = append(w.pendingDeliveries, d)
	case j := <-w.snapshotInstalls:
		return w.runInstall(ctx, j)
	case t := <-w.tasks:
		return w.runTask(ctx, t)
	}
	return nil
}
