package dial

import (
	"context"
	"os"
	"runtime"
	"time"
)

// WithLoadTolerantTimeout is like context.WithTimeout, but the timeout stretches when this process is short of CPU.
// Local overload is then not mistaken for a slow peer. On expiry, the context's cause is os.ErrDeadlineExceeded.
func WithLoadTolerantTimeout(ctx context.Context, limit time.Duration) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		const steps = 10 // sleep in several steps, so that each adds the current scheduling delay to the timeout
		for range steps {
			select {
			case <-time.After(limit / steps):
				runtime.Gosched() // queue behind the other runnable goroutines
			case <-ctx.Done():
				return
			}
		}
		cancel(os.ErrDeadlineExceeded)
	}()
	return ctx, func() { cancel(nil) }
}
