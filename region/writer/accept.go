package writer

import (
	"context"
	"errors"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
)

const (
	// maxRowsOfSmallBatch is the size up to which a batch is scheduled like a single write.
	maxRowsOfSmallBatch = 64
	// bytesPerRow is the size of values that costs about as much as one more row.
	bytesPerRow = 1024
	// batchStallTimeout is how long no batch may make progress before one that has begun times out.
	batchStallTimeout = 5 * time.Second
)

// Do performs one write, and returns when it is committed or refused. Its errors wrap region.ErrUnavailable (the write
// had no effect), region.ErrUnknownOutcome (it may have taken effect), region.ErrOverflow, region.ErrNotFound, region.ErrIdempotencyKeyReused,
// region.ErrBatchTooLarge, region.ErrTooManyFields, region.ErrRejected or a region.ConditionError.
func (w *Writer) Do(ctx context.Context, write region.Write) (region.Result, error) {
	results, errs := w.DoAll(ctx, []region.Write{write})
	return results[0], errs[0]
}

// DoAll performs several writes in order, and returns a result and an error for each. They are not atomic: they may be
// spread over several transactions and entries. A large batch that has begun outlives the deadline of ctx as long as
// batches make progress.
func (w *Writer) DoAll(ctx context.Context, ws []region.Write) ([]region.Result, []error) {
	kind := kindOf(ws)
	results, errs := w.do(ctx, kind, ws)
	w.metrics.work[kind].countRefusals(errs)
	return results, errs
}

// DoInBackground is like DoAll for the deletions of the garbage collector and of erasures, which yield to clients.
func (w *Writer) DoInBackground(ctx context.Context, ws []region.Write) ([]region.Result, []error) {
	return w.do(ctx, schedule.Garbage, ws)
}

// RefuseBatches makes each further step of the writer fail the queued writes of large batches with region.ErrUnavailable.
// A slice that has begun still completes, so every write has a known outcome.
func (w *Writer) RefuseBatches() {
	w.refusesBatches.Store(true)
	w.queues.wakeWriter()
}

// kindOf returns the queue for a client's writes. Handles never wait behind batches, because their leases and
// reservations are short.
func kindOf(ws []region.Write) schedule.Kind {
	isSmall := len(ws) == 1 && ws[0].Op != region.AtomicBatch || rowsOfAll(ws) <= maxRowsOfSmallBatch
	if len(ws) == 0 || isSmall && !ws[0].ContinuesBatch || ws[0].ChangesHandles() {
		return schedule.Requests
	}
	return schedule.Batches
}

func rowsOfAll(ws []region.Write) (rows int) {
	for i := range ws {
		rows += rowsOf(&ws[i])
	}
	return rows
}

// rowsOf estimates the cost of w in rows.
func rowsOf(w *region.Write) (rows int) {
	for line := range w.SingleWrites() {
		bytes := len(line.Value)
		for i := range line.Fields {
			bytes += len(line.Fields[i].Value)
		}
		rows += max(1, len(line.Fields)) + bytes/bytesPerRow
	}
	return rows
}

func (w *Writer) do(ctx context.Context, kind schedule.Kind, ws []region.Write) ([]region.Result, []error) {
	if len(ws) == 0 {
		return nil, nil
	}
	w.preloadTexts(ctx, textsOfWrites(ws)) // A long text takes seconds, which is no sign of overload.
	if kind != schedule.Requests && len(ws) > writesPerPart && w.store.IsCold() {
		return w.doInParts(ctx, kind, ws)
	}
	return w.serve(ctx, newRequest(ctx, kind, ws, ws[0].ContinuesBatch))
}

// serve takes r through admission, prefetch and its queue, and waits for its results.
func (w *Writer) serve(ctx context.Context, r *request) ([]region.Result, []error) {
	if err := w.queues.admit(r, time.Now()); err != nil {
		r.failRemaining(err)
		return r.results, r.errs
	}
	defer w.queues.release(r)
	release, err := w.prefetchInWindow(ctx, r)
	if err != nil {
		r.failRemaining(err)
		return r.results, r.errs
	}
	defer release()
	if r.kind == schedule.Batches && !r.continues {
		refusal := time.AfterFunc(max(maxQueueTime-time.Since(r.admittedAt), time.Second/2), r.refuseUnlessBegun)
		defer refusal.Stop()
	}
	w.queues.push(r)
	select {
	case <-r.done:
		return r.results, r.errs
	case <-ctx.Done():
	}
	if r.kind == schedule.Batches && errors.Is(ctx.Err(), context.DeadlineExceeded) && r.hasBegun() {
		w.waitWhileBatchesProgress(r)
	}
	return r.abandon(ctx.Err())
}

// waitWhileBatchesProgress waits until r is done, or batchStallTimeout has passed both since r began and since a slice
// of any batch was committed.
func (w *Writer) waitWhileBatchesProgress(r *request) {
	for min(r.sinceBegun(), w.queues.sinceLastCommit(r.kind)) < batchStallTimeout {
		select {
		case <-r.done:
			return
		case <-time.After(time.Second):
		}
	}
}
