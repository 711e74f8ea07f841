package store

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
)

const (
	// requestIdleTime is how long after the last request scans run at full speed again.
	requestIdleTime = time.Second
	// scanSlice is how long a scan works before it pauses.
	scanSlice = time.Millisecond
	// maxScanPause bounds one pause of a scan.
	maxScanPause = 100 * time.Millisecond
)

// requestClock records when a client last read records by key, or made a small write.
type requestClock struct {
	start     time.Time
	busyUntil atomic.Int64 // in nanoseconds since start
}

func (c *requestClock) note() { c.busyUntil.Store(int64(time.Since(c.start) + requestIdleTime)) }

// newYield returns a function that a long scan calls between its steps. While requests arrive, it pauses for as long as
// the scan has worked since the last pause. It stops pausing halfway to the deadline of ctx, so that the scan can end.
func (c *requestClock) newYield(ctx context.Context) func() {
	resumedAt := time.Now()
	deadline, hasDeadline := ctx.Deadline()
	lastPauseAt := resumedAt.Add(deadline.Sub(resumedAt) / 2)
	return func() {
		worked := time.Since(resumedAt)
		if worked < scanSlice {
			return
		}
		if int64(time.Since(c.start)) < c.busyUntil.Load() && (!hasDeadline || resumedAt.Before(lastPauseAt)) {
			poll.Sleep(ctx, min(worked, maxScanPause))
		}
		resumedAt = time.Now()
	}
}
