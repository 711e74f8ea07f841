package stack

import (
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/local/process"
)

// lockTimeout bounds the wait for another command to release the stack's lock.
const lockTimeout = 5 * time.Minute

// lock acquires the file lock that serializes Up, Start, Down, Clean and Destroy. Closing the returned file, or
// exiting, releases it.
func (s *Stack) lock(ctx context.Context, report ProgressFunc) (*os.File, error) {
	if err := errors.Join(os.MkdirAll(s.statePath("run"), 0o755), os.MkdirAll(s.statePath("log"), 0o755)); err != nil {
		return nil, fmt.Errorf("make state directory: %w", err)
	}
	f, err := os.OpenFile(s.statePath("lock"), os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, fmt.Errorf("open lock: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, lockTimeout)
	defer cancel()
	said := false
	err = poll.Until(ctx, 100*time.Millisecond, func() (bool, error) {
		free, err := process.TryLock(f, syscall.LOCK_EX)
		if err == nil && !free && !said {
			report("stack", "waiting for another command on it to end")
			said = true
		}
		return free, err
	})
	if err != nil {
		return nil, errors.Join(fmt.Errorf("another up, start, down or clean is still at work on this stack: %w", err), f.Close())
	}
	return f, nil
}
