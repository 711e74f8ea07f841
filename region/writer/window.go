package writer

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/semaphore"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
)

const (
	// windowWrites is the number of writes of one kind that may be prefetched and not yet committed.
	windowWrites = 3 * writesPerPart
	// writesPerPart is how much of a long request is prefetched at once.
	writesPerPart = 128
	// rowsPerPart is the same for a delivery.
	rowsPerPart = 256
	// maxLongRequests lets one long request be prefetched while another is committed.
	maxLongRequests = 2
)

// window keeps the prefetches of one kind of work close to the writer while the data is cold. If they ran far ahead,
// they would evict each other's pages, and the writer would read all of them again.
type window struct{ writes, longRequests *semaphore.Weighted }

func newWindows() (all [schedule.NumKinds]window) {
	for kind := range all {
		all[kind] = window{semaphore.NewWeighted(windowWrites), semaphore.NewWeighted(maxLongRequests)}
	}
	return all
}

// doInParts serves a long request as several short ones. It gives up the rest if a part is refused or times out.
func (w *Writer) doInParts(ctx context.Context, kind schedule.Kind, ws []region.Write) (results []region.Result, errs []error) {
	refusal := w.windows[kind].beginLongRequest(ctx, kind == schedule.Batches && !ws[0].ContinuesBatch)
	if refusal == nil {
		defer w.windows[kind].longRequests.Release(1)
	}
	for part := range slices.Chunk(ws, writesPerPart) {
		if refusal != nil {
			break
		}
		some, failures := w.serve(ctx, newRequest(ctx, kind, part, len(results) > 0 || ws[0].ContinuesBatch))
		results, errs = append(results, some...), append(errs, failures...)
		if last := errs[len(errs)-1]; errors.Is(last, region.ErrOverloaded) {
			refusal = last
		} else if ctx.Err() != nil && errors.Is(last, ctx.Err()) {
			refusal = fmt.Errorf("%w: %w", region.ErrUnavailable, ctx.Err())
		}
	}
	left := len(ws) - len(results)
	return append(results, make([]region.Result, left)...), append(errs, slices.Repeat([]error{refusal}, left)...)
}

// beginLongRequest waits for a place. Only a new batch gives up: those before it either make progress or time out.
func (w window) beginLongRequest(ctx context.Context, isNewBatch bool) error {
	if !isNewBatch {
		return w.longRequests.Acquire(context.WithoutCancel(ctx), 1)
	}
	ctx, cancel := context.WithTimeout(ctx, maxQueueTime)
	defer cancel()
	if w.longRequests.Acquire(ctx, 1) != nil {
		return region.ErrOverloaded
	}
	return nil
}

// firstPartOf returns how many of the delivered entries are prefetched and stored together.
func (w *Writer) firstPartOf(entries []*region.Entry) (n int) {
	if !w.store.IsCold() {
		return len(entries)
	}
	for rows := 0; n < len(entries) && rows < rowsPerPart; n++ {
		rows += rowsOfEntries(entries[n])
	}
	return n
}
