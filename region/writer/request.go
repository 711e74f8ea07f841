package writer

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/trace"
)

// request is an element of a queue: either the writes of one caller, or a task. The writes are committed in order, in
// one transaction or in several.
type request struct {
	kind      schedule.Kind
	writes    []region.Write
	rows      int  // the size of the writes or, if they are a part of a longer request, of that
	continues bool // whether earlier writes of the same batch have begun
	results   []region.Result
	errs      []error
	task      *task
	trace     *trace.Request
	done      chan struct{} // closed when every write, or the task, has a result

	admittedAt         time.Time
	commitsAtAdmission uint64 // the value of queues.commits at admittedAt

	mu                 sync.Mutex
	begunAt            time.Time // when the first write was started, or the request was created if it continues a batch
	numWritesStarted   int       // the number of writes that were added to a group commit or refused
	callerGaveUp       bool      // whether the caller has stopped waiting, so that its remaining writes are skipped
	numWritesCompleted int
}

func newRequest(ctx context.Context, kind schedule.Kind, ws []region.Write, continues bool) *request {
	r := &request{
		kind: kind, writes: ws, rows: rowsOfAll(ws), continues: continues, trace: trace.FromContext(ctx),
		results: make([]region.Result, len(ws)), errs: make([]error, len(ws)), done: make(chan struct{}),
	}
	if continues {
		r.begunAt = time.Now()
	}
	return r
}

// hasBegun reports whether a write of the request, or of the batch that it continues, may have been committed.
func (r *request) hasBegun() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !r.begunAt.IsZero()
}

// sinceBegun returns the time since the request began. It must have begun.
func (r *request) sinceBegun() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.Since(r.begunAt)
}

// refuseUnlessBegun fails all writes with region.ErrOverloaded, if none has begun.
func (r *request) refuseUnlessBegun() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.numWritesStarted > 0 {
		return
	}
	for i := range r.errs {
		r.errs[i] = region.ErrOverloaded
	}
	r.callerGaveUp = true
	close(r.done)
}

// takeNextWrite dequeues the request's next write if it fits, and returns its index. more is false if none was left.
func (r *request) takeNextWrite(fits func(*region.Write) bool) (i int, ok, more bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.callerGaveUp || r.numWritesStarted == len(r.writes) {
		return 0, false, false
	}
	if !fits(&r.writes[r.numWritesStarted]) {
		return 0, false, true
	}
	if r.numWritesStarted++; r.begunAt.IsZero() {
		r.begunAt = time.Now()
	}
	return r.numWritesStarted - 1, true, true
}

func (r *request) setResult(i int, result region.Result, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.results[i], r.errs[i] = result, err
	if r.numWritesCompleted++; r.numWritesCompleted == len(r.writes) {
		close(r.done)
	}
}

// failRemaining fails, with err, the task or each write of the request that has not been added to a group commit.
func (r *request) failRemaining(err error) {
	if r.task != nil {
		r.task.err = err
		close(r.done)
	}
	all := func(*region.Write) bool { return true }
	for i, ok, _ := r.takeNextWrite(all); ok; i, ok, _ = r.takeNextWrite(all) {
		r.setResult(i, region.Result{}, err)
	}
}

// abandon is called when the caller stops waiting, and returns the results so far. An unfinished write that is already
// part of a group commit gets region.ErrUnknownOutcome. The later writes are never performed, and get
// region.ErrUnavailable.
func (r *request) abandon(cause error) ([]region.Result, []error) {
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
