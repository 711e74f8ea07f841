package dial

import (
	"context"
	"os"
	"runtime"
	"time"
)

// WithSoftTimeout returns a context that is canceled after limit plus the scheduling delay of this process. In an
// overloaded process, a response that arrived in time may wait long for its goroutine to run, and a plain timeout would
// blame the peer. The cause of the cancellation is os.ErrDeadlineExceeded.
func WithSoftTimeout(ctx context.Context, limit time.Duration) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		const steps = 10 // each step waits in the run queue, so ten steps are delayed more than the handling of a response is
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
