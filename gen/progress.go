package gen

import (
	"context"
	"fmt"
	"time"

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
