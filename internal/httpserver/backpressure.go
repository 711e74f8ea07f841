package httpserver

import "time"

const (
	// pausedBytesPerSecond converts the size of all paused bodies into the length of the next pause.
	pausedBytesPerSecond = 32 << 20
	// maxPause is below a third of a router's timeout, so that a router can still retry a write in another region.
	maxPause = 3 * time.Second
)

// pauseAfterRefusal delays reading a body of the given Content-Length if the connection's previous request got 503.
// Thousands of clients that ignore Retry-After would otherwise leave no processor time for the accepted requests. Tiny
// bodies cost little, and do not wait: behind a proxy, they may come from another client.
func (c *conn) pauseAfterRefusal(length int) {
	switch {
	case c == nil || !c.lastRequestRefused:
	case length == chunkedLength:
		c.listener.pause(smallBodyLimit)
	case length > MaxUnbudgetedBodyBytes:
		c.listener.pause(min(length, smallBodyLimit)) // One large body must not delay all others.
	}
}

// pause delays the reader of n bytes. The delay grows with the bytes of all paused readers, and is negligible while
// those are few.
func (cs *listener) pause(n int) {
	total := cs.pausedBytes.Add(int64(n))
	defer cs.pausedBytes.Add(-int64(n))
	select {
	case <-time.After(min(time.Duration(total)*time.Second/pausedBytesPerSecond, maxPause)):
	case <-cs.stopping:
	}
}
