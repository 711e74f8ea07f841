package process

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
)

// pollInterval is how often a process is checked while waiting for its state to change.
const pollInterval = 10 * time.Millisecond

// Stop sends the signal and waits until the process and its children are gone. A paused process is
// resumed, so that it handles the signal.
func Stop(ctx context.Context, pidFile string, signal syscall.Signal) error {
	pid, alive, err := Find(pidFile)
	if err == nil && alive {
		err = errors.Join(sendSignal(signal, pid), Resume(ctx, pidFile))
	}
	if err != nil {
		return err
	}
	return waitForExit(ctx, pidFile, pid)
}

// Kill ends the process and its children by SIGKILL and waits until they are
// gone. It reports whether the process was alive.
func Kill(ctx context.Context, pidFile string) (bool, error) {
	pid, alive, err := Find(pidFile)
	if err == nil && alive {
		// Suspend the parent first, so that its set of children cannot change. Killing it first would leave orphans
		// that can no longer be found by their parent pid.
		err = PausePids(ctx, pid)
	}
	if err == nil && alive {
		err = sendSignal(syscall.SIGKILL, append(childPids(ctx, pid), pid)...)
	}
	if err != nil {
		return false, err
	}
	return alive, waitForExit(ctx, pidFile, pid)
}

// Signal sends a signal to the process, if it is alive.
func Signal(pidFile string, signal syscall.Signal) error {
	pid, alive, err := Find(pidFile)
	if err != nil || !alive {
		return err
	}
	return sendSignal(signal, pid)
}

// sendSignal sends signal to each pid, and ignores processes that have already exited.
func sendSignal(signal syscall.Signal, pids ...int) error {
	var failed []error
	for _, pid := range pids {
		if err := syscall.Kill(pid, signal); err != nil && !errors.Is(err, syscall.ESRCH) {
			failed = append(failed, fmt.Errorf("signal pid %d: %w", pid, err))
		}
	}
	return errors.Join(failed...)
}

func waitForExit(ctx context.Context, pidFile string, pid int) error {
	err := poll.Until(ctx, pollInterval, func() (bool, error) {
		held, err := isPidFileLocked(pidFile)
		return !held, err
	})
	if err != nil {
		return fmt.Errorf("wait for pid %d to end: %w", pid, err)
	}
	return nil
}
