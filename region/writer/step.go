package writer

import (
	"context"
	"time"
)

// cycleTimeout bounds a cycle. A commit takes that long only if the database, or its standby, does not answer.
const cycleTimeout = 30 * time.Second

// step runs the cycle that is due, or waits for one.
func (w *Writer) step(ctx context.Context) error {
	w.drain()
	w.setMerging(!w.tracker.Look().Sealed() && (w.merges || !w.tracker.MayNeedSnapshot()))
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

// cycle finishes what it begins even if ctx ends, but does not take for ever.
func cycle(ctx context.Context, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cycleTimeout)
	defer cancel()
	return do(ctx)
}

func (w *Writer) mergeable() bool { return w.merges && (len(w.arrived) > 0 || w.more) }

// maxLight bounds the events that are merged in the transaction of local writes: they take some 3 ms.
const maxLight = 200

// light reports whether there is something to merge that delays local writes by little.
func (w *Writer) light() bool {
	if !w.mergeable() || w.full || w.paused != "" || !w.disk.since.IsZero() {
		return false
	}
	for origin, p := range w.session.Positions() {
		if log := w.log(origin); p.Stored > p.Applied && len(log.entries) == 0 && !log.stopped {
			return false // the inbox has to be read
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
	w.drain() // a write that came meanwhile has its turn
	if at := nextRun(start, time.Now(), w.cfg.MergePace, events, w.full, w.current != nil); at.After(w.mergeAt) {
		w.mergeAt = at
	}
}

// intake is the queue of requests, or nil while one is current: the others wait in the queue, which
// bounds them.
func (w *Writer) intake() <-chan *request {
	if w.current != nil {
		return nil
	}
	return w.requests
}

// drain takes what has arrived, without waiting.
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

// idle waits until something arrives or becomes due.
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
