package writer

import (
	"context"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// delivery is a batch of consecutive entries of one log, received from a peer and waiting to be stored.
type delivery struct {
	entries    []*region.Entry
	rows       int
	isFull     bool // whether it is as large as a part, which shows that entries arrive faster than they are merged
	receivedAt time.Time
	done       chan error // buffered, because the caller may have stopped waiting
	onEnd      func()     // notifies the tracker that the delivery has ended
}

func (d *delivery) finish(err error) {
	d.onEnd()
	d.done <- err
}

// LastStoredEntry returns the sequence number and checksum of the last entry of log in this database, whether applied or not.
func (w *Writer) LastStoredEntry(log crdt.Origin) (uint64, region.Checksum) {
	local := w.tracker.Local()
	if local == nil {
		return 0, region.Checksum{}
	}
	return local.Stored[log], local.Checksums[log]
}

// BeginDelivery records that entries were received and may be passed to Deliver, until done is called.
func (w *Writer) BeginDelivery() (done func()) { return w.tracker.BeginDelivery() }

// WaitAcceptingDeliveries waits until the writer accepts log entries from peers, or returns ctx's error. The writer accepts none
// while the database is unavailable or may need a snapshot first.
func (w *Writer) WaitAcceptingDeliveries(ctx context.Context) error {
	w.mu.Lock()
	merging := w.acceptingDeliveriesSignal
	w.mu.Unlock()
	select {
	case <-merging:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (w *Writer) setAcceptsDeliveries(accept bool) {
	if accept == w.acceptsDeliveries {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.acceptsDeliveries = accept; accept {
		close(w.acceptingDeliveriesSignal)
	} else {
		w.acceptingDeliveriesSignal = make(chan struct{})
	}
}

// Deliver stores one or more consecutive entries of a log, which must continue the entries already stored. It drops
// duplicates. It returns once all entries are in the database (I5), so that the caller may acknowledge them. Each entry
// is applied after its dependencies (I6).
//
// After an error, any prefix of entries may be stored. The error wraps ErrGap if earlier entries are missing, and
// region.ErrFork if a different history is stored (I14).
func (w *Writer) Deliver(ctx context.Context, entries []*region.Entry) error {
	if n := w.firstPartOf(entries); n < len(entries) {
		defer w.tracker.BeginDelivery()() // The tracker must not take the gap between two parts for the end.
		if err := w.deliver(ctx, entries[:n]); err != nil {
			return err
		}
		return w.Deliver(ctx, entries[n:])
	}
	return w.deliver(ctx, entries)
}

func (w *Writer) deliver(ctx context.Context, entries []*region.Entry) error {
	w.deliveriesInProgress.Add(1)
	defer w.deliveriesInProgress.Add(-1)
	select {
	case err := <-w.queueDelivery(ctx, entries):
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// queueDelivery hands entries to the writer's goroutine, unless ctx ends first. The returned channel receives the result.
func (w *Writer) queueDelivery(ctx context.Context, entries []*region.Entry) <-chan error {
	d := &delivery{entries: entries, rows: rowsOfEntries(entries...), receivedAt: time.Now(), done: make(chan error, 1), onEnd: w.tracker.BeginDelivery()}
	d.isFull = d.rows >= w.minRowsPerPart()
	if _, spilled := w.spilledLogs.Load(entries[0].Origin); !spilled {
		w.prefetchEntries(ctx, entries)
	}
	select {
	case w.deliveries <- d:
	case <-ctx.Done():
		d.finish(ctx.Err())
	}
	return d.done
}

// receiveDeliveries moves all deliveries that have arrived to w.pendingDeliveries.
func (w *Writer) receiveDeliveries() {
	for len(w.deliveries) > 0 {
		w.pendingDeliveries = append(w.pendingDeliveries, <-w.deliveries)
	}
}

// refuseDeliveries fails all queued batches of peers' entries, which will be fetched again. They must not stay queued,
// because the recovery of a restarted peer waits until they are stored or refused.
func (w *Writer) refuseDeliveries() {
	w.receiveDeliveries()
	for _, d := range w.pendingDeliveries {
		d.finish(fmt.Errorf("deliver: %w", region.ErrUnavailable))
	}
	w.pendingDeliveries = nil
}
