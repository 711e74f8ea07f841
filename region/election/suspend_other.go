//go:build !linux

package election

import "time"

// sinceBoot returns 0 on systems other than Linux, so leases rely on Go's monotonic clock alone. Either that clock
// already counts time spent suspended there, or the system offers no better clock.
func sinceBoot() time.Duration { return 0 }
