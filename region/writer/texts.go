package writer

import (
	"context"
	"iter"
	"slices"
	"time"
)

// loadTimeout is enough for the longest text.
const loadTimeout = 10 * time.Second

// loadTexts has texts in memory before the writer needs them, so that others need not wait while it reads a long one. If that
// fails or takes too long, the writer reads them.
func (w *Writer) loadTexts(ctx context.Context, keys iter.Seq[string]) {
	if some := slices.Compact(slices.Sorted(keys)); len(some) > 0 {
		ctx, cancel := context.WithTimeout(ctx, loadTimeout)
		defer cancel()
		_, _ = w.store.LoadTexts(ctx, some...)
	}
}
