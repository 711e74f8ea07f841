package gen

import (
	"context"
	"fmt"
	"io"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/internal/progress"
)

// showProgress updates the progress bar until ctx is done.
func (l *Load) showProgress(ctx context.Context, start time.Time) {
	bar := progress.Start(l.cfg.Progress, "operations", int(l.cfg.operationCount()))
	defer bar.End()
	RunEvery(ctx, 500*time.Millisecond, func() {
		p := l.recorder.Progress()
		bar.Update(int(p.CompletedOps), fmt.Sprintf("%.0f/s, %d errors, p99 %.1f ms",
			float64(p.CompletedOps)/time.Since(start).Seconds(), p.FailedOps, p.P99.Seconds()*1000))
	})
}

// ForEachWithProgress calls do for each item and its index, at most limit at a time, and draws a progress bar on out if
// that is not nil. It starts no further call after an error or once ctx is done.
func ForEachWithProgress[T any](ctx context.Context, out io.Writer, label string, limit int, items []T, do func(int, T) error) error {
	bar := progress.Start(out, label, len(items))
	defer bar.End()
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(limit)
	for i, item := range items {
		group.Go(func() error {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			defer bar.Step()
			return do(i, item)
		})
	}
	return group.Wait()
}
