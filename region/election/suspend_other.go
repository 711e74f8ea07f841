//go:build !linux

package election

import "time"

// sinceBoot returns 0, so leases rely on Go's monotonic clock alone. On these systems that clock includes time spent
// suspended, or no other clock does.
func sinceBoot() time.Duration { return 0 }
