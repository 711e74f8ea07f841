package socket

import (
	"time"

	"golang.org/x/sys/unix"
)

// SetUserTimeout makes the connection fail when sent data or keepalives remain unacknowledged for d (TCP_USER_TIMEOUT).
// It has no effect on a Unix socket.
func (c *Conn) SetUserTimeout(d time.Duration) {
	_ = c.raw.Control(func(fd uintptr) {
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(d.Milliseconds()))
	})
}
