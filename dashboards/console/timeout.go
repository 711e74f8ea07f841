package console

import (
	"context"
	"time"
)

const (
	// snapshotGatherTimeout is how long a snapshot waits for a process that responded to the previous poll. A saturated
	// region often takes over a second.
	snapshotGatherTimeout = 3 * time.Second
	// failedPollTimeout is how long it waits for any other process, so that one that hangs delays only one snapshot.
	failedPollTimeout = time.Second
)

// pollTimeout chooses the timeout of a request that is repeated for each snapshot. The zero value is ready for use.
type pollTimeout struct{ succeeded bool }

// run calls fetch with the timeout that the previous result calls for.
func (p *pollTimeout) run(ctx context.Context, fetch func(context.Context) error) error {
	timeout := failedPollTimeout
	if p.succeeded {
		timeout = snapshotGatherTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	err := fetch(ctx)
	p.succeeded = err == nil
	return err
}
