package writer

import (
	"context"
	"runtime"

	"github.com/pangea-db/pangea/region"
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
