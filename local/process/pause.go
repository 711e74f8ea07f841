package process

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"syscall"

	psutil "github.com/shirou/gopsutil/v4/process"

	"github.com/pangea-db/pangea/internal/poll"
)

// Pause sends SIGSTOP to the process of pidFile and its children, and waits until they are suspended. It reports
// whether the process was alive.
func Pause(ctx context.Context, pidFile string) (bool, error) {
	pid, alive, err := Find(pidFile)
	if err != nil || !alive {
		return false, err
	}
	if err := PausePids(ctx, pid); err != nil { // suspend the parent first, so that it cannot fork more children
		return false, err
	}
	return true, PausePids(ctx, childPids(ctx, pid)...)
}

// WhilePaused suspends the processes of pidFiles and their children, calls do, and resumes them. Processes that were
// already suspended remain so.
func WhilePaused(ctx context.Context, pidFiles []string, do func() error) (err error) {
	var stopped []int
	defer func() { slices.Reverse(stopped); err = errors.Join(err, sendSignal(syscall.SIGCONT, stopped...)) }() // resume children before parents
	stop := func(pids ...int) error {
		pids = slices.DeleteFunc(pids, func(pid int) bool { return schedulerState(ctx, pid) == psutil.Stop })
		stopped = append(stopped, pids...)
		return PausePids(ctx, pids...)
	}
	for _, pidFile := range pidFiles {
		pid, alive, err := Find(pidFile)
		if err == nil && alive {
			err = stop(pid)
		}
		if err == nil && alive {
			err = stop(childPids(ctx, pid)...)
		}
		if err != nil {
			return err
		}
	}
	return do()
}

// PausePids sends SIGSTOP to pids and, because signals are asynchronous, waits until each process is suspended or has
// exited.
func PausePids(ctx context.Context, pids ...int) error {
	if err := sendSignal(syscall.SIGSTOP, pids...); err != nil {
		return err
	}
	err := poll.Until(ctx, pollInterval, func() (bool, error) {
		return !slices.ContainsFunc(pids, func(pid int) bool { state := schedulerState(ctx, pid); return state != psutil.Stop && state != "" }), nil
	})
	if err != nil {
		return fmt.Errorf("wait for pids %v to be suspended: %w", pids, err)
	}
	return nil
}

// schedulerState returns the scheduler state of pid, or "" if the process has exited.
func schedulerState(ctx context.Context, pid int) string {
	states, err := (&psutil.Process{Pid: int32(pid)}).StatusWithContext(ctx)
	if err != nil || slices.Contains(states, psutil.Zombie) {
		return ""
	}
	return states[0]
}

func childPids(ctx context.Context, pid int) (pids []int) {
	procs, _ := (&psutil.Process{Pid: int32(pid)}).ChildrenWithContext(ctx) // a process that has exited has no children
	for _, p := range procs {
		pids = append(pids, int(p.Pid))
	}
	return pids
}

// Resume sends SIGCONT to the children of the process, and then to the process. It has no effect on running processes.
func Resume(ctx context.Context, pidFile string) error {
	pid, alive, err := Find(pidFile)
	if err != nil || !alive {
		return err
	}
	return sendSignal(syscall.SIGCONT, append(childPids(ctx, pid), pid)...)
}

// Paused reports whether the process is stopped by a signal.
func Paused(ctx context.Context, pidFile string) (bool, error) {
	pid, alive, err := Find(pidFile)
	return alive && schedulerState(ctx, pid) == psutil.Stop, err
}

// HasPausedChild reports whether the process is running while one of its children is suspended by a signal.
func HasPausedChild(ctx context.Context, pidFile string) (bool, error) {
	pid, alive, err := Find(pidFile)
	return alive && schedulerState(ctx, pid) != psutil.Stop &&
		slices.ContainsFunc(childPids(ctx, pid), func(child int) bool { return schedulerState(ctx, child) == psutil.Stop }), err
}
