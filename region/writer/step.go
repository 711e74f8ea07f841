package writer

import (
	"context"
	"time"
)

// txTimeout bounds one transaction. A commit takes that long only if the database or its standby does not respond.
const cycleTimeout = 30 * time.Second

// step runs the transaction that is due, or waits until one is.
func (w *Writer) step(ctx context.Context) error {
	w.drain()
	w.setMerging(!w.tracker.View().Sealed() && (w.merges || !w.tracker.MayNeedSnapshot()))
	if !w.merges {
		w.turnAway()
	}
	w.wake()
	select {
	case j := <-w.joins:
		return w.join(ctx, j)
	case t := <-w.tasks:
		return w.take(ctx, t)
	default:
	}
	now := time.Now()
	switch {
	case !now.Before(w.pinAt):
		return w.pinSome(ctx)
	case w.current != nil && !now.Before(w.localAt) && !(w.mergeable() && w.mergeAt.Before(w.localAt)):
		return cycle(ctx, func(ctx context.Context) error {
			writes, err := w.appendWrites(ctx, w.light())
			w.localAt = next(now, time.Now(), w.cfg.LocalPace, writes)
			return err
		})
	case w.mergeable() && !now.Before(w.mergeAt):
		return cycle(ctx, w.merge)
	case !now.Before(w.tickAt):
		w.tickAt = now.Add(w.tickEvery())
		return cycle(ctx, func(ctx context.Context) error { return w.tick(ctx, now) })
	default:
		return w.idle(ctx, now)
	}
}

// withTxTimeout calls do with a context that ignores the cancellation of ctx, and expires after txTimeout.
func cycle(ctx context.Context, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cycleTimeout)
	defer cancel()
	return do(ctx)
}

func (w *Writer) mergeable() bool { return w.merges && (len(w.arrived) > 0 || w.more) }

// maxPiggybacked bounds the remote events that are merged in a transaction of local writes. That many take about 3 ms.
const maxLight = 200

// canPiggyback reports whether the pending merge is small enough to share a transaction with local writes.
func (w *Writer) light() bool {
	if !w.mergeable() || w.full || w.paused != "" || !w.disk.since.IsZero() {
		return false
	}
	for origin, p := range w.session.Positions() {
		if log := w.log(origin); p.Stored > p.Applied && len(log.entries) == 0 && !log.stopped {
			return false // The merge would have to read the inbox first.
		}
	}
	n := 0
	for _, d := range w.arrived {
		n += events(d.entries)
	}
	return n <= maxLight
}

// paceMerges sets the earliest start of the next merge, after one that began at start and stored or applied some events.
func (w *Writer) paceMerges(events int, start time.Time) {
	w.drain() // A write that arrived during the merge must count as waiting.
	if at := nextRun(start, time.Now(), w.cfg.MergePace, events, w.full, w.current != nil); at.After(w.mergeAt) {
		w.mergeAt = at
	}
}

// requestQueue returns the channel of requests, or nil while a request is being processed. The other requests then stay
// in the channel, whose capacity bounds them.
func (w *Writer) intake() <-chan *request {
	if w.current != nil {
		return nil
	}
	return w.requests
}

// pollQueues receives the next request and all pending deliveries, without blocking.
func (w *Writer) drain() {
	for {
		select {
		case r := <-w.intake():
			w.current = r
		case d := <-w.deliveries:
			w.arrived = append(w.arrived, d)
		default:
			return
		}
	}
}

// waitForWork blocks until a request, delivery, snapshot or task arrives, or until a timer is due.
func (w *Writer) idle(ctx context.Context, now time.Time) error {
	due := w.tickAt
	if w.current != nil && w.localAt.Before(due) {
		due = w.localAt
	}
	if w.mergeable() && w.mergeAt.Before(due) {
		due = w.mergeAt
	}
	if len(w.wanted) > 0 && w.pinAt.Before(due) {
		due = w.pinAt
	}
	select {
	case <-ctx.Done():
	case <-time.After(due.Sub(now)):
	case r := <-w.intake():
		w.current = r
	case d := <-w.deliveries:
		w.arrived = append(w.arrived, d)
	case j := <-w.joins:
		return w.join(ctx, j)
	case t := <-w.tasks:
		return w.take(ctx, t)
	}
	return nil
}
