package writer

import (
	"context"
	"runtime"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/state"
)

// QueueDelivery is like Deliver, but returns as soon as the writer's goroutine has received the entry. Until then, a
// later write could overtake the entry, because the writer looks for deliveries before it looks for writes.
func (w *Writer) QueueDelivery(ctx context.Context, e *region.Entry) <-chan error {
	done := w.queueDelivery(ctx, []*region.Entry{e})
	for len(w.deliveries) > 0 && ctx.Err() == nil {
		runtime.Gosched()
	}
	return done
}

// MergeBacklog returns the backlog of merges that the scheduler was last given.
func (w *Writer) MergeBacklog(ctx context.Context) (backlog schedule.Backlog, err error) {
	_, _, err = w.Transact(ctx, state.NewRows(), func(*state.Tx) (floor crdt.Stamp, commit bool) {
		backlog = w.scheduler.Backlogs[schedule.Merges]
		return floor, false
	})
	return backlog, err
}
