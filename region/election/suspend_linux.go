package election

import (
	"time"

	"golang.org/x/sys/unix"
)

// sinceBoot returns the time since the machine booted, including time spent suspended. Go's monotonic clock
// (CLOCK_MONOTONIC) stops during a suspend, which would extend a lease. Both clocks stop in a virtual machine that its
// host has paused.
func sinceBoot() time.Duration {
	var t unix.Timespec
	if unix.ClockGettime(unix.CLOCK_BOOTTIME, &t) != nil {
		return 0
	}
	return time.Duration(t.Nano())
}
