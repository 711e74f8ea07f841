package handles

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/pangea-db/pangea/region"
)

// running are the batches with handles that this process is writing. They decide only who waits for whom: whether a batch
// may commit follows from the rows of its handles.
type running struct {
	mu    sync.Mutex
	last  int64 // number of the latest batch
	ended map[region.Batch]chan struct{}
}

// newID names a batch of a region. Ids of one length sort by time.
func (r *running) newID(self string) region.Batch {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.last = max(r.last+1, time.Now().UnixMicro())
	return region.Batch(fmt.Sprintf("%014x@%s", r.last, self))
}

// begin records an attempt to write a batch, until end is called.
func (r *running) begin(id region.Batch) (end func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ended == nil {
		r.ended = map[region.Batch]chan struct{}{}
	}
	r.ended[id] = make(chan struct{})
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		close(r.ended[id])
		delete(r.ended, id)
	}
}

// find returns a channel that is closed when the attempt ends; nil if there is none.
func (r *running) find(id region.Batch) <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.ended[id]
}

// wait returns when the present attempt has ended, or after a time.
func (r *running) wait(ctx context.Context, id region.Batch, most time.Duration) {
	if ended := r.find(id); ended != nil {
		select {
		case <-ended:
		case <-time.After(most):
		case <-ctx.Done():
		}
	}
}
