package process

import (
	"os/exec"
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// timerSlack is how long the kernel may delay the timers of started programs. The runtime of a busy Go program wakes
// every 20 µs to look for long system calls (sysmon). With ten programs on two processors, that costs a sixth of the
// CPU and doubles the p99 write latency. The systemd equivalent is TimerSlackNSec.
const timerSlack = time.Millisecond

// startSlack starts cmd with timerSlack. A process inherits the slack from the thread that starts it.
func startSlack(cmd *exec.Cmd) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(timerSlack.Nanoseconds()), 0, 0, 0) == nil {
		defer func() { _ = unix.Prctl(unix.PR_SET_TIMERSLACK, 0, 0, 0, 0) }() // 0 restores the thread's default
	}
	return cmd.Start()
}
