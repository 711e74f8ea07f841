package handles

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/pangea-db/pangea/region"
)

// activeBatches tracks the batches that this process is coordinating. It only affects which requests wait. Safety does
// not depend on it, because the rows of the handles determine whether a batch may commit.
type running struct {
	mu    sync.Mutex
	last  int64 // number of the latest batch
	ended map[region.BatchID]chan struct{}
}

// newID returns a new batch id for the region self. Ids begin with a fixed-width timestamp, so older batches sort
// first.
func (r *running) newID(self string) region.BatchID {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.last = max(r.last+1, time.Now().UnixMicro())
	return region.BatchID(fmt.Sprintf("%014x@%s", r.last, self))
}

// begin records an attempt to write a batch, until end is called.
func (r *running) begin(id region.BatchID) (end func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ended == nil {
		r.ended = map[region.BatchID]chan struct{}{}
	}
	r.ended[id] = make(chan struct{})
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		close(r.ended[id])
		delete(r.ended, id)
	}
}

// doneChan returns a channel that is closed when the current attempt of batch id ends, or nil if there is no attempt.
func (r *running) find(id region.BatchID) <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.ended[id]
}

// wait blocks until the current attempt of batch id ends, timeout passes, or ctx ends.
func (r *running) wait(ctx context.Context, id region.BatchID, most time.Duration) {
	if ended := r.find(id); ended != nil {
		select {
		case <-ended:
		case <-time.After(most):
		case <-ctx.Done():
		}
	}
}
