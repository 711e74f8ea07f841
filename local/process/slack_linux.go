package process

import (
	"os/exec"
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// timerSlack is how long the kernel may delay the timers of started programs. Without it, a busy Go runtime wakes every
// 20 µs. With ten programs on two CPUs, those wakeups double the p99 write latency.
const timerSlack = time.Millisecond

// startWithTimerSlack starts cmd with its Linux timer slack set to timerSlack. It sets the value on the current thread
// temporarily, because the child inherits it from there.
func startWithTimerSlack(cmd *exec.Cmd) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(timerSlack.Nanoseconds()), 0, 0, 0) == nil {
		defer func() { _ = unix.Prctl(unix.PR_SET_TIMERSLACK, 0, 0, 0, 0) }() // 0 restores the thread's default
	}
	return cmd.Start()
}
