package writer

import (
	"context"
	"iter"
	"slices"
	"time"
)

// textPreloadTimeout limits the time for loading text documents into the cache before a write. It is enough for a document of
// the maximum size.
const textPreloadTimeout = 10 * time.Second

// preloadTexts reads texts into the cache on the caller's goroutine, so that a long text does not block the writer. If
// that fails or times out, the writer reads the texts itself.
func (w *Writer) preloadTexts(ctx context.Context, keys iter.Seq[string]) {
	if some := slices.Compact(slices.Sorted(keys)); len(some) > 0 {
		ctx, cancel := context.WithTimeout(ctx, textPreloadTimeout)
		defer cancel()
		_, _ = w.store.PreloadTexts(ctx, some...)
	}
}
