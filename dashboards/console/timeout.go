package console

import (
	"context"
	"time"
)

const (
	// snapshotGatherTimeout is how long a snapshot waits for a process. A saturated region often takes over a second.
	snapshotGatherTimeout = 3 * time.Second
	// failedPollTimeout applies instead after a failure, so that a process that hangs does not make snapshots rare.
	failedPollTimeout = time.Second
	// failuresPerFullTimeout is the number of consecutive failures after which one poll uses snapshotGatherTimeout again.
	// A process that is only slow can then respond.
	failuresPerFullTimeout = 10
)

// pollTimeout chooses the timeout of a request that is repeated for each snapshot. The zero value is ready for use.
type pollTimeout struct{ failures int }

// run calls fetch with the timeout that the previous results call for.
func (p *pollTimeout) run(ctx context.Context, fetch func(context.Context) error) error {
	timeout := failedPollTimeout
	if p.failures%failuresPerFullTimeout == 0 {
		timeout = snapshotGatherTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	err := fetch(ctx)
	if p.failures++; err == nil {
		p.failures = 0
	}
	return err
}
