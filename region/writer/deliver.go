package writer

import (
	"context"
	"fmt"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// delivery is a run of consecutive entries of one log.
type delivery struct {
	entries []*region.Entry
	done    chan error // buffered: the caller may have gone
	stored  func()     // ends the receipt
}

func (d *delivery) answer(err error) {
	d.stored()
	d.done <- err
}

// Stored is the last entry of another region's log in this database, applied or not.
func (w *Writer) Stored(log crdt.Origin) (uint64, region.Checksum) {
	local := w.tracker.Local()
	if local == nil {
		return 0, region.Checksum{}
	}
	return local.Stored[log], local.Sums[log]
}

// Receive announces entries that are on their way to Deliver, until done is called.
func (w *Writer) Receive() (done func()) { return w.tracker.Receive() }

// Await returns once deliveries are accepted, or ctx's error. They are not while the database is away,
// or may need a snapshot first.
func (w *Writer) Await(ctx context.Context) error {
	w.mu.Lock()
	merging := w.merging
	w.mu.Unlock()
	select {
	case <-merging:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (w *Writer) setMerging(merges bool) {
	if merges == w.merges {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.merges = merges; merges {
		close(w.merging)
	} else {
		w.merging = make(chan struct{})
	}
}

// Deliver stores consecutive entries of one log, at least one, that continue what Stored says. It drops
// those that are stored already, and returns once all are in the database (I5), which acknowledges them.
// They are applied when their dependencies are (I6). After an error any first part of them may be stored.
// The error wraps ErrGap, or region.ErrFork if another history is stored (I14).
func (w *Writer) Deliver(ctx context.Context, entries []*region.Entry) error {
	w.loadTexts(ctx, func(yield func(string) bool) {
		for _, e := range entries {
			for i := range e.Events {
				if ev := &e.Events[i]; ev.Class() == region.Text && ev.Kind != region.Withheld && !yield(ev.Key) {
					return
				}
			}
		}
	})
	d := &delivery{entries: entries, done: make(chan error, 1), stored: w.tracker.Receive()}
	select {
	case w.deliveries <- d:
	case <-ctx.Done():
		d.stored()
		return ctx.Err()
	}
	select {
	case err := <-d.done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// turnAway refuses all deliveries. The callers will read the entries again. If they were kept
// here, this region could not answer their origin (position.Tracker.Receive).
func (w *Writer) turnAway() {
	w.drain()
	for _, d := range w.arrived {
		d.answer(fmt.Errorf("deliver: %w", region.ErrUnavailable))
	}
	w.arrived = nil
}
