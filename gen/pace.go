package gen

import (
	"context"
	"time"
)

// SendAtRate calls send for operations 0 to n-1, scheduling operation i at i/rate seconds after start. The calls are
// sequential: a call that blocks delays the following ones, but does not change their scheduled times. It returns
// n/rate seconds after start, or once ctx is done, with the number of calls that it made.
func SendAtRate(ctx context.Context, start time.Time, rate float64, n uint64, send func(i uint64, due time.Time)) int {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for i := uint64(0); ; i++ {
		due := start.Add(time.Duration(float64(i) / rate * float64(time.Second)))
		if wait := time.Until(due); wait > 0 {
			timer.Reset(wait)
			select {
			case <-timer.C:
			case <-ctx.Done():
			}
		}
		if ctx.Err() != nil || i == n {
			return int(i)
		}
		send(i, due)
	}
}

// RunEvery calls do after each interval until ctx ends.
func RunEvery(ctx context.Context, interval time.Duration, do func()) {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			do()
		}
	}
}
