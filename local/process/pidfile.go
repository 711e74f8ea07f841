package process

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
)

// orphanExitTimeout bounds how long Start waits for the children of a killed process, such as Postgres backends, to exit.
const orphanExitTimeout = 10 * time.Second

// Find returns the pid in pidFile, and whether that process is alive. A missing file is not an error.
func Find(pidFile string) (pid int, alive bool, err error) {
	held, err := isPidFileLocked(pidFile)
	if err != nil || !held {
		return 0, false, err
	}
	text, err := os.ReadFile(pidFile)
	if err != nil {
		return 0, false, fmt.Errorf("read pid file: %w", err)
	}
	pid, err = strconv.Atoi(strings.TrimSpace(string(text)))
	if err != nil {
		return 0, false, fmt.Errorf("%s holds no pid: %w", pidFile, err)
	}
	return pid, !errors.Is(syscall.Kill(pid, 0), syscall.ESRCH), nil
}

// isPidFileLocked reports whether pidFile is locked, which means that its process or one of the children is still running.
func isPidFileLocked(pidFile string) (bool, error) {
	f, err := os.Open(pidFile)
	if errors.Is(err, os.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("open pid file: %w", err)
	}
	defer f.Close()
	free, err := TryLock(f, syscall.LOCK_SH)
	return !free, err
}

// lockPidFile opens and exclusively locks the pid file of a process that is about to start. The process must inherit
// the returned descriptor, so that the lock is held for as long as it runs.
func lockPidFile(pidFile string) (*os.File, error) {
	f, err := os.OpenFile(pidFile, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, fmt.Errorf("open pid file: %w", err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), orphanExitTimeout)
	defer cancel()
	err = poll.Until(ctx, pollInterval, func() (bool, error) {
		free, err := TryLock(f, syscall.LOCK_EX)
		if free || err != nil {
			return free, err
		}
		pid, alive, err := Find(pidFile)
		if err == nil && alive {
			err = fmt.Errorf("pid %d of %s is alive", pid, pidFile)
		}
		return false, err
	})
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("the process of %s is gone, but a child of it is alive", pidFile)
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

// TryLock locks f without blocking, until f is closed. how is LOCK_EX or LOCK_SH. It returns false if another
// descriptor holds a conflicting lock.
func TryLock(f *os.File, how int) (bool, error) {
	err := syscall.Flock(int(f.Fd()), how|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("lock %s: %w", f.Name(), err)
	}
	return true, nil
}

func writePid(f *os.File, pid int) error {
	err := f.Truncate(0)
	if err == nil {
		_, err = fmt.Fprintln(f, pid)
	}
	if err != nil {
		return fmt.Errorf("write pid file: %w", err)
	}
	return nil
}
