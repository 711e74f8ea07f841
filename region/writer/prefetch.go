package writer

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// textPreloadTimeout limits the time for loading text documents into the cache before a write. It is enough for a document of
// the maximum size.
const textPreloadTimeout = 10 * time.Second

// preloadTexts reads texts into the cache on the caller's goroutine, so that a long text does not block the writer. If
// that fails or times out, the writer reads the texts itself.
func (w *Writer) preloadTexts(ctx context.Context, keys []string) {
	if len(keys) > 0 {
		ctx, cancel := context.WithTimeout(ctx, textPreloadTimeout)
		defer cancel()
		slices.Sort(keys)
		_, _ = w.store.PreloadTexts(ctx, slices.Compact(keys)...)
	}
}

func textsOfWrites(writes []region.Write) (keys []string) {
	for i := range writes {
		for line := range writes[i].SingleWrites() {
			if line.Class() == region.Text {
				keys = append(keys, line.Key)
			}
		}
	}
	return keys
}

// prefetchEntries reads what entries will need. A few rows go ahead of bulk work, because a client may wait for them.
// Beside many requests, all rows queue with those, which would otherwise get most of the connections.
func (w *Writer) prefetchEntries(ctx context.Context, entries []*region.Entry) {
	var texts []string
	for _, e := range entries {
		for i := range e.Events {
			if ev := &e.Events[i]; ev.Class() == region.Text && ev.Kind != region.PinnedPlaceholder {
				texts = append(texts, ev.Key)
			}
		}
	}
	w.preloadTexts(ctx, texts)
	isBulk := rowsOfEntries(entries...) > maxRowsOfSmallBatch && w.queues.admittedRequests() <= maxRowsOfSmallBatch
	w.store.Prefetch(ctx, isBulk, func() []state.Access { return state.AccessesOfEntries(entries) })
}

// prefetchInBackground prefetches for the entries of log, which were just read from the inbox. They are not applied
// until it has ended.
func (w *Writer) prefetchInBackground(log *unappliedQueue) {
	entries, ctx := slices.Clone(log.entries), w.background.ctx
	log.isPrefetching.Store(true)
	w.background.Go(func() {
		w.prefetchEntries(ctx, entries)
		log.isPrefetching.Store(false)
		w.prefetchEnded.Store(true)
		w.queues.wakeWriter()
	})
}
