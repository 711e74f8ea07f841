package writer

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trace"
)

// writeRequest holds the writes of one caller. They are committed in order, in one group commit or in several.
type writeRequest struct {
	writes                []region.Write
	results               []region.Result
	errs                  []error
	trace                 *trace.Request
	done                  chan struct{} // closed when every write has a result
	queuedAt              time.Time
	groupCommitsAtEnqueue uint64 // the writer's count of group commits when the request was queued

	mu                 sync.Mutex
	numWritesStarted   int  // the number of writes that were added to a group commit or refused
	callerGaveUp       bool // whether the caller has stopped waiting, so that its remaining writes are skipped
	numWritesCompleted int
}

// Do performs one write, and returns when it is committed or refused. Its errors wrap region.ErrUnavailable (the write
// had no effect), region.ErrUnknownOutcome (it may have taken effect), region.ErrOverflow, region.ErrNotFound, region.ErrIdempotencyKeyReused,
// region.ErrBatchTooLarge, region.ErrTooManyFields, region.ErrRejected or a region.ConditionError.
func (w *Writer) Do(ctx context.Context, write region.Write) (region.Result, error) {
	results, errs := w.DoAll(ctx, []region.Write{write})
	return results[0], errs[0]
}

// DoAll performs several writes in order, and returns a result and an error for each. They are not atomic: they may be
// spread over several transactions.
func (w *Writer) DoAll(ctx context.Context, ws []region.Write) ([]region.Result, []error) {
	r := &writeRequest{writes: ws, trace: trace.FromContext(ctx), results: make([]region.Result, len(ws)), errs: make([]error, len(ws)), done: make(chan struct{})}
	if len(ws) == 0 {
		return r.results, r.errs
	}
	w.preloadTexts(ctx, func(yield func(string) bool) {
		for i := range ws {
			for line := range ws[i].SingleWrites() {
				if line.Class() == region.Text && !yield(line.Key) {
					return
				}
			}
		}
	})
	if err := w.enqueueRequest(r); err != nil {
		r.failRemainingWrites(err)
	}
	select {
	case <-r.done:
		return r.results, r.errs
	case <-ctx.Done():
		return r.abandon(ctx.Err())
	}
}

// enqueueRequest queues a request for the writer's goroutine.
func (w *Writer) enqueueRequest(r *writeRequest) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.acceptsWrites {
		return region.ErrUnavailable
	}
	r.queuedAt, r.groupCommitsAtEnqueue = time.Now(), w.groupCommitCount.Load()
	select {
	case w.requests <- r:
		w.pacer.countArrival()
		return nil
	default:
		return errQueueFull
	}
}

var errQueueFull = fmt.Errorf("%w: too many writes are waiting", region.ErrUnavailable)

// A queued request is refused as overload only after it has waited both this long and for this many group commits. Time
// alone is not enough, because one slow commit is not an overload.
const shedAfterWait, shedAfterGroupCommits = 3 * time.Second, 4

// shouldShed reports whether r has waited so long that it is refused in favour of the requests behind it. Otherwise
// every request in a full queue would begin just before its caller times out, and end with an unknown outcome. A
// request that has begun is never shed.
func (w *Writer) shouldShed(r *writeRequest) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.numWritesStarted == 0 && len(w.requests) > 0 && w.groupCommitCount.Load()-r.groupCommitsAtEnqueue > shedAfterGroupCommits && time.Since(r.queuedAt) > shedAfterWait
}

// takeNextWrite dequeues the request's next write if it fits, and returns its index. more is false if none was left.
func (r *writeRequest) takeNextWrite(fits func(*region.Write) bool) (i int, ok, more bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.callerGaveUp || r.numWritesStarted == len(r.writes) {
		return 0, false, false
	}
	if !fits(&r.writes[r.numWritesStarted]) {
		return 0, false, true
	}
	r.numWritesStarted++
	return r.numWritesStarted - 1, true, true
}

func (r *writeRequest) setResult(i int, result region.Result, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.results[i], r.errs[i] = result, err
	if r.numWritesCompleted++; r.numWritesCompleted == len(r.writes) {
		close(r.done)
	}
}

// failRemainingWrites fails, with err, each write of the request that has not been added to a group commit.
func (r *writeRequest) failRemainingWrites(err error) {
	all := func(*region.Write) bool { return true }
	for i, ok, _ := r.takeNextWrite(all); ok; i, ok, _ = r.takeNextWrite(all) {
		r.setResult(i, region.Result{}, err)
	}
}

// abandon is called when the caller stops waiting, and returns the results so far. An unfinished write that is already
// part of a group commit gets region.ErrUnknownOutcome. The later writes are never performed, and get
// region.ErrUnavailable.
func (r *writeRequest) abandon(cause error) ([]region.Result, []error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.callerGaveUp = true
	results, errs := slices.Clone(r.results), slices.Clone(r.errs)
	for i := range errs {
		switch {
		case results[i].Outcome != 0 || errs[i] != nil:
		case i < r.numWritesStarted:
			errs[i] = fmt.Errorf("%w: %w", region.ErrUnknownOutcome, cause)
		default:
			errs[i] = fmt.Errorf("%w: %w", region.ErrUnavailable, cause)
		}
	}
	return results, errs
}
