package writer

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/state"
)

// textPreloadTimeout limits the time for loading text documents into the cache before a write. It is enough for a document of
// the maximum size.
const textPreloadTimeout = 10 * time.Second

// prefetch reads what a transaction will need on the caller's goroutine, so that the writer does not wait for the disk
// or for a long text. If that fails or times out, the writer reads the rows itself.
func (w *Writer) prefetch(ctx context.Context, kind schedule.Kind, texts []string, accesses func() []state.Access) {
	if len(texts) > 0 {
		ctx, cancel := context.WithTimeout(ctx, textPreloadTimeout)
		defer cancel()
		slices.Sort(texts)
		_, _ = w.store.PreloadTexts(ctx, slices.Compact(texts)...)
	}
	w.store.Prefetch(ctx, kind != schedule.Requests, accesses)
}

func (w *Writer) prefetchWrites(ctx context.Context, r *request) {
	var texts []string
	for i := range r.writes {
		for line := range r.writes[i].SingleWrites() {
			if line.Class() == region.Text {
				texts = append(texts, line.Key)
			}
		}
	}
	w.prefetch(ctx, r.kind, texts, func() []state.Access { return state.AccessesOfWrites(r.writes) })
}

func (w *Writer) prefetchEntries(ctx context.Context, entries []*region.Entry) {
	var texts []string
	for _, e := range entries {
		for i := range e.Events {
			if ev := &e.Events[i]; ev.Class() == region.Text && ev.Kind != region.PinnedPlaceholder {
				texts = append(texts, ev.Key)
			}
		}
	}
	w.prefetch(ctx, schedule.Merges, texts, func() []state.Access { return state.AccessesOfEntries(entries) })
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
