package socket

import "golang.org/x/sys/unix"

// LimitUnsentBytes limits the unsent data in the kernel's send buffer to n bytes (TCP_NOTSENT_LOWAT). It has no effect on a
// connection that lacks the option.
func (c *Conn) LimitUnsentBytes(n int) {
	_ = c.raw.Control(func(fd uintptr) { _ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, n) })
}
