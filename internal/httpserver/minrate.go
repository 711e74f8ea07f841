package httpserver

import (
	"slices"
	"time"
)

// minBytesPerSecond is the lowest rate at which a client may send a body or read a response, averaged over
// Server.BodyTimeout or Server.WriteTimeout.
const minBytesPerSecond = 1 << 10

// minBytesPerWindow returns how many bytes a client must transfer within the given duration to have its deadline
// extended.
func minBytesPerWindow(window time.Duration) int {
	return max(1, int(window.Seconds()*minBytesPerSecond))
}

// maxUnsentBytes limits how much unsent response data the kernel buffers. With the default of several megabytes, the
// progress of a slow client would be invisible for minutes.
const maxUnsentBytes = 64 << 10

// extendReadDeadline gives the client more time if it is sending fast enough. n counts the bytes received since the
// last extension. The result is the updated count.
func (c *conn) extendReadDeadline(n int) (int, error) {
	if c == nil || n < minBytesPerWindow(c.listener.server.BodyTimeout) {
		return n, nil
	}
	return 0, c.SetReadDeadline(time.Now().Add(c.listener.server.BodyTimeout))
}

// Write implements net.Conn. It fails if the client reads too slowly, or if a slow client holds memory that other
// requests need.
func (c *conn) Write(p []byte) (written int, err error) {
	for part := range slices.Chunk(p, minBytesPerWindow(c.listener.server.WriteTimeout)) {
		n, err := c.writePart(part)
		if written += n; err != nil {
			return written, err
		}
	}
	return written, nil
}

func (c *conn) writePart(part []byte) (int, error) {
	if c.mustYieldMemory() {
		return 0, ErrNoMemory
	}
	now := time.Now()
	if c.largeBodyBytes > 0 {
		defer c.addTransferTime(now)
	}
	if err := c.SetWriteDeadline(now.Add(c.listener.server.WriteTimeout)); err != nil {
		return 0, err
	}
	return c.Conn.Write(part)
}
