package process

import (
	"os/exec"
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// timerSlack is how long the kernel may delay the timers of started programs, like systemd's TimerSlackNSec. It is
// raised to reduce wakeups: a busy Go runtime otherwise wakes every 20 µs (sysmon). With ten programs on two
// processors, those wakeups cost a sixth of the CPU and double the p99 write latency.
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
