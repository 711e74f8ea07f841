package election

import (
	"time"

	"golang.org/x/sys/unix"
)

// sinceBoot is the time since the machine has started, also that in which it was suspended. Go's own clock stands
// still then (CLOCK_MONOTONIC), and a lease would last too long. In a virtual machine that is paused from outside, this one
// stands still too.
func sinceBoot() time.Duration {
	var t unix.Timespec
	if unix.ClockGettime(unix.CLOCK_BOOTTIME, &t) != nil {
		return 0
	}
	return time.Duration(t.Nano())
}
