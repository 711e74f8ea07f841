package httpserver

import (
	"slices"
	"time"
)

// minBytesPerSecond is the lowest rate at which a client may send a body or read a response, averaged over
// Server.BodyTimeout or Server.WriteTimeout.
const slowest = 1 << 10

// minBytesIn returns how many bytes a client must transfer within limit to have its deadline extended.
func share(limit time.Duration) int { return max(1, int(limit.Seconds()*slowest)) }

// maxUnsentBytes limits how much unsent response data the kernel buffers. With the default of several megabytes, the
// progress of a slow client would be invisible for minutes.
const unsent = 64 << 10

// extendReadDeadline extends the read deadline if n, the number of body bytes received since the last extension,
// satisfies the minimum rate. It returns the new count: 0 after an extension, and otherwise n.
func (c *conn) sent(n int) (int, error) {
	if c == nil || n < share(c.of.server.BodyTimeout) {
		return n, nil
	}
	return 0, c.SetReadDeadline(time.Now().Add(c.of.server.BodyTimeout))
}

// Write implements net.Conn. It fails if the client reads too slowly, or if a slow client holds memory that other
// requests need.
func (c *conn) Write(p []byte) (written int, err error) {
	limit := c.of.server.WriteTimeout
	for part := range slices.Chunk(p, share(limit)) {
		if c.held > 0 && c.of.held.Load() > c.limit() {
			return written, ErrNoRoom
		}
		if err = c.SetWriteDeadline(time.Now().Add(limit)); err != nil {
			break
		}
		n, failed := c.Conn.Write(part)
		if written, err = written+n, failed; err != nil {
			break
		}
	}
	return written, err
}
