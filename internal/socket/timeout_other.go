//go:build !linux

package socket

import "time"

// SetUserTimeout has no effect, because only Linux has TCP_USER_TIMEOUT.
func (c *Conn) SetUserTimeout(time.Duration) {}
