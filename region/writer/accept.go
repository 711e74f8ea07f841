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

// request holds the writes of one caller. They are committed in order, in one group or in several.
type request struct {
	writes          []region.Write
	results         []region.Result
	errs            []error
	trace           *trace.Request
	done            chan struct{} // closed when every write has a result
	queuedAt        time.Time
	groupsAtEnqueue uint64 // the value of Writer.groupCount when the request was queued

	mu        sync.Mutex
	taken     int  // the number of writes that are in a group or were refused
	abandoned bool // whether the caller has stopped waiting, so that no more writes are taken
	completed int
}

// Do performs one write, and returns when it is committed or refused. Its errors wrap region.ErrUnavailable (the write
// had no effect), region.ErrUnknownOutcome (it may have taken effect), region.ErrOverflow, region.ErrNotFound, region.ErrIdempotencyKeyReused,
// region.ErrLargeBatch or region.ErrRejected.
func (w *Writer) Do(ctx context.Context, write region.Write) (region.Result, error) {
	results, errs := w.DoAll(ctx, []region.Write{write})
	return results[0], errs[0]
}

// DoAll makes several writes, in order. Each has its own result; they may be
// committed in several groups.
func (w *Writer) DoAll(ctx context.Context, ws []region.Write) ([]region.Result, []error) {
	r := &request{writes: ws, trace: trace.FromContext(ctx), results: make([]region.Result, len(ws)), errs: make([]error, len(ws)), done: make(chan struct{})}
	if len(ws) == 0 {
		return r.results, r.errs
	}
	w.preloadTexts(ctx, func(yield func(string) bool) {
		for i := range ws {
			for line := range ws[i].Each() {
				if line.Class() == region.Text && !yield(line.Key) {
					return
				}
			}
		}
	})
	if err := w.accept(r); err != nil {
		r.refuse(err)
	}
	select {
	case <-r.done:
		return r.results, r.errs
	case <-ctx.Done():
		return r.abandon(ctx.Err())
	}
}

// accept queues a request for the writer's goroutine.
func (w *Writer) accept(r *request) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.acceptsWrites {
		return region.ErrUnavailable
	}
	r.queuedAt, r.groupsAtEnqueue = time.Now(), w.groupCount.Load()
	select {
	case w.requests <- r:
		return nil
	default:
		return errQueueFull
	}
}

var errQueueFull = fmt.Errorf("%w: too many writes are waiting", region.ErrUnavailable)

// A request is shed only after it has waited for both maxWait and maxGroups, because one slow commit is not an
// overload.
const maxWait, maxGroups = 3 * time.Second, 4

// shouldShed reports whether r has waited so long that it is refused in favour of the requests behind it. Otherwise
// every request in a full queue would begin just before its caller times out, and end with an unknown outcome. A
// request that has begun is never shed.
func (w *Writer) shouldShed(r *request) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.taken == 0 && len(w.requests) > 0 && w.groupCount.Load()-r.groupsAtEnqueue > maxGroups && time.Since(r.queuedAt) > maxWait
}

// takeNext returns the index of the next write, if fits accepts that write. more is false once no write is left.
func (r *request) takeNext(fits func(*region.Write) bool) (i int, ok, more bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.abandoned || r.taken == len(r.writes) {
		return 0, false, false
	}
	if !fits(&r.writes[r.taken]) {
		return 0, false, true
	}
	r.taken++
	return r.taken - 1, true, true
}

func (r *request) setResult(i int, result region.Result, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.results[i], r.errs[i] = result, err
	if r.completed++; r.completed == len(r.writes) {
		close(r.done)
	}
}

// refuse fails every write of r that is not in a group with err.
func (r *request) refuse(err error) {
	all := func(*region.Write) bool { return true }
	for i, ok, _ := r.takeNext(all); ok; i, ok, _ = r.takeNext(all) {
		r.setResult(i, region.Result{}, err)
	}
}

// abandon returns the results so far. A write without a result has an unknown outcome if it is in a group, and had no
// effect otherwise.
func (r *request) abandon(cause error) ([]region.Result, []error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.abandoned = true
	results, errs := slices.Clone(r.results), slices.Clone(r.errs)
	for i := range errs {
		switch {
		case results[i].Outcome != 0 || errs[i] != nil:
		case i < r.taken:
			errs[i] = fmt.Errorf("%w: %w", region.ErrUnknownOutcome, cause)
		default:
			errs[i] = fmt.Errorf("%w: %w", region.ErrUnavailable, cause)
		}
	}
	return results, errs
}
