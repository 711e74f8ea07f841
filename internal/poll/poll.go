// Package poll waits for a condition by checking it periodically.
package poll

import (
	"context"
	"time"
)

// Until calls check at once and then at every interval, until it reports done, fails, or ctx ends.
func Until(ctx context.Context, every time.Duration, check func() (done bool, err error)) error {
	tick := time.NewTicker(every)
	defer tick.Stop()
	for {
		if done, err := check(); done || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
	}
}

// Sleep waits for d, and reports whether d passed before ctx ended.
func Sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
