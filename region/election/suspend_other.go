//go:build !linux

package election

import "time"

// sinceBoot is 0: the clock of Go counts the time in which the machine was suspended, or nothing tells it.
func sinceBoot() time.Duration { return 0 }
