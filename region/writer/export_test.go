package writer

import (
	"context"

	"github.com/pangea-db/pangea/region"
)

// QueueDelivery is like Deliver, but returns as soon as the entry is queued.
func (w *Writer) QueueDelivery(ctx context.Context, e *region.Entry) <-chan error {
	return w.queueDelivery(ctx, []*region.Entry{e})
}
