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

// request is a caller's writes. They are committed in order, in one group or in several.
type request struct {
	writes  []region.Write
	results []region.Result
	errs    []error
	trace   *trace.Request
	done    chan struct{} // closed when every write is answered
	queued  time.Time
	after   uint64 // Writer.groups at that time

	mu        sync.Mutex
	taken     int  // writes that are in a group, or refused
	abandoned bool // the caller has gone: no more are taken
	answered  int
}

// Do makes one write and returns when it is committed, or refused. Its errors wrap
// region.ErrUnavailable (certainly no effect), region.ErrUnknown (it may stand),
// region.ErrOverflow, region.ErrGone, region.ErrReused, region.ErrLargeBatch or region.ErrRejected.
func (w *Writer) Do(ctx context.Context, write region.Write) (region.Result, error) {
	results, errs := w.DoAll(ctx, []region.Write{write})
	return results[0], errs[0]
}

// DoAll makes several writes, in order. Each has its own result; they may be
// committed in several groups.
func (w *Writer) DoAll(ctx context.Context, ws []region.Write) ([]region.Result, []error) {
	r := &request{writes: ws, trace: trace.From(ctx), results: make([]region.Result, len(ws)), errs: make([]error, len(ws)), done: make(chan struct{})}
	if len(ws) == 0 {
		return r.results, r.errs
	}
	w.loadTexts(ctx, func(yield func(string) bool) {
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
	if !w.open {
		return region.ErrUnavailable
	}
	r.queued, r.after = time.Now(), w.groups.Load()
	select {
	case w.requests <- r:
		return nil
	default:
		return errCrowded
	}
}

var errCrowded = fmt.Errorf("%w: too many writes are waiting", region.ErrUnavailable)

// A request is late once it has waited so long, and for so many groups: one slow commit is no overload.
const maxWait, maxGroups = 3 * time.Second, 4

// late reports whether r is to be refused for the sake of those behind it. In a full queue all would begin just before their callers
// give up, who would then not know the outcome. A request that has begun goes on, however many groups it fills.
func (w *Writer) late(r *request) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.taken == 0 && len(w.requests) > 0 && w.groups.Load()-r.after > maxGroups && time.Since(r.queued) > maxWait
}

// take returns the index of the next write, if fits accepts it. more is false once none is left.
func (r *request) take(fits func(*region.Write) bool) (i int, ok, more bool) {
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

func (r *request) answer(i int, result region.Result, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.results[i], r.errs[i] = result, err
	if r.answered++; r.answered == len(r.writes) {
		close(r.done)
	}
}

// refuse answers every write that is in no group.
func (r *request) refuse(err error) {
	all := func(*region.Write) bool { return true }
	for i, ok, _ := r.take(all); ok; i, ok, _ = r.take(all) {
		r.answer(i, region.Result{}, err)
	}
}

// abandon returns the answers so far. A write without one may stand if it is in a group, and
// certainly does not otherwise.
func (r *request) abandon(cause error) ([]region.Result, []error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.abandoned = true
	results, errs := slices.Clone(r.results), slices.Clone(r.errs)
	for i := range errs {
		switch {
		case results[i].Outcome != 0 || errs[i] != nil:
		case i < r.taken:
			errs[i] = fmt.Errorf("%w: %w", region.ErrUnknown, cause)
		default:
			errs[i] = fmt.Errorf("%w: %w", region.ErrUnavailable, cause)
		}
	}
	return results, errs
}
