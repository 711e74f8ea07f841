package handles

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/pangea-db/pangea/region"
)

// activeBatches tracks the atomic batches whose two-phase commit this process is coordinating, so that conflicting
// requests can wait for them. Safety does not depend on it: the reservations stored in the database determine whether a
// batch may commit.
type activeBatches struct {
	mu     sync.Mutex
	lastID int64 // the timestamp, in microseconds, in the latest batch ID; keeps IDs strictly increasing
	done   map[region.BatchID]chan struct{}
}

// newID returns a new batch id for the region self. Ids begin with a fixed-width timestamp, so older batches sort
// first.
func (r *activeBatches) newID(self string) region.BatchID {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lastID = max(r.lastID+1, time.Now().UnixMicro())
	return region.BatchID(fmt.Sprintf("%014x@%s", r.lastID, self))
}

// begin marks the batch with the given id as in progress, until the returned function is called.
func (r *activeBatches) begin(id region.BatchID) (end func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.done == nil {
		r.done = map[region.BatchID]chan struct{}{}
	}
	r.done[id] = make(chan struct{})
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		close(r.done[id])
		delete(r.done, id)
	}
}

// doneChan returns a channel that is closed when the current attempt of batch id ends, or nil if there is no attempt.
func (r *activeBatches) doneChan(id region.BatchID) <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.done[id]
}

// wait blocks until the current attempt of batch id ends, timeout passes, or ctx ends.
func (r *activeBatches) wait(ctx context.Context, id region.BatchID, timeout time.Duration) {
	if ended := r.doneChan(id); ended != nil {
		select {
		case <-ended:
		case <-time.After(timeout):
		case <-ctx.Done():
		}
	}
}
