package httpserver

import (
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/valyala/fasthttp"
)

const (
	// pausedBytesPerSecond converts the size of all paused bodies into the length of the next pause.
	pausedBytesPerSecond = 32 << 20
	// maxPause is below a third of a router's timeout, so that a router can still retry a write in another region.
	maxPause = 3 * time.Second
	// retryPeriod is the longest time for which a closed connection's 503 is remembered.
	retryPeriod = time.Second
)

// pauseAfterRefusal delays reading the body of req if it may be the retry of a request that got 503.
// Thousands of clients that ignore Retry-After would otherwise leave no processor time for the accepted requests. Tiny
// bodies cost little, and do not wait: behind a proxy, they may come from another client.
func (c *conn) pauseAfterRefusal(req *fasthttp.RequestCtx) {
	length := req.Request.Header.ContentLength()
	if length == chunkedLength {
		length = smallBodyLimit
	}
	if c != nil && length > MaxUnbudgetedBodyBytes && c.mayBeRetry() {
		c.listener.pause(min(length, smallBodyLimit)) // One large body must not delay all others.
	}
}

// mayBeRetry reports whether the current request follows a 503, on this connection or on one that it replaces.
func (c *conn) mayBeRetry() bool {
	status := c.lastStatus.Load()
	return status == fasthttp.StatusServiceUnavailable || status == 0 && c.listener.refusedClients.takeClose(c)
}

// refusedClients counts, by client address, the connections that were closed after a 503. Each of them delays one new
// connection, so a client waits as often as if it had kept the first. A client that merely opens more connections, as a
// busy router does, does not wait. It is safe for concurrent use.
type refusedClients struct {
	mu      sync.Mutex
	resetAt time.Time
	closed  map[netip.Addr]int
}

// recordClose counts c if its last response was a 503.
func (r *refusedClients) recordClose(c *conn) {
	if c.lastStatus.Load() != fasthttp.StatusServiceUnavailable {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.resetAt) >= retryPeriod {
		r.resetAt, r.closed = time.Now(), map[netip.Addr]int{}
	}
	r.closed[c.clientAddr()]++
}

// takeClose reports whether the client of c has recently closed a refused connection, and then forgets that one.
func (r *refusedClients) takeClose(c *conn) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	addr := c.clientAddr()
	if time.Since(r.resetAt) >= retryPeriod || r.closed[addr] == 0 {
		return false
	}
	r.closed[addr]--
	return true
}

// clientAddr returns the client's IP address, or the zero value if the connection does not use TCP.
func (c *conn) clientAddr() netip.Addr {
	remote, _ := c.rawConn.RemoteAddr().(*net.TCPAddr)
	return remote.AddrPort().Addr()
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
