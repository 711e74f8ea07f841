package experiment

import (
	"context"
	"sync"
	"time"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/internal/poll"
)

// RunEvery calls do at each interval in a new goroutine. The returned function stops the goroutine and waits for a
// final call of do; it is idempotent.
func RunEvery(interval time.Duration, do func()) (end func()) {
	ctx, stop := context.WithCancel(context.Background())
	var doing sync.WaitGroup
	doing.Go(func() {
		gen.RunEvery(ctx, interval, do)
		do()
	})
	return func() {
		stop()
		doing.Wait()
	}
}

// PollUntil calls done at each interval until it returns true or an error. After timeout it returns the context's
// error.
func PollUntil(ctx context.Context, timeout, interval time.Duration, done func() (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return poll.Until(ctx, interval, done)
}
