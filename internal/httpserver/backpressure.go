package httpserver

import (
	"slices"
	"time"

	"github.com/valyala/fasthttp"
)

// RouterVia is the value of the Via header that a router adds to the requests that it forwards with a body of more
// than MaxUnbudgetedBodyBytes.
const RouterVia = "1.1 pangea-router"

const (
	// pausedBytesPerSecond converts the size of all paused bodies into the length of the next pause.
	pausedBytesPerSecond = 32 << 20
	// maxPause is below a third of a router's timeout, so that a router can still retry a write in another region.
	maxPause = 3 * time.Second
	// retryPeriod is how long after a 503 the first request of a new connection counts as a retry.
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
	if c != nil && length > MaxUnbudgetedBodyBytes && c.mayBeRetry(req) {
		c.listener.pause(min(length, smallBodyLimit)) // One large body must not delay all others.
	}
}

// mayBeRetry reports whether req follows a 503. A client without keep-alive retries on a new connection, so any recent
// 503 counts for the first request. A router has delayed its own clients already, and a second pause could exceed its timeout.
func (c *conn) mayBeRetry(req *fasthttp.RequestCtx) bool {
	if c.lastStatus != 0 {
		return c.lastStatus == fasthttp.StatusServiceUnavailable
	}
	return time.Since(time.Unix(0, c.listener.lastRefusalAt.Load())) < retryPeriod &&
		!slices.ContainsFunc(req.Request.Header.PeekAll("Via"), func(via []byte) bool { return string(via) == RouterVia })
}

// recordStatus records the status of the connection's latest response.
func (c *conn) recordStatus(status int) {
	if c.lastStatus = status; status == fasthttp.StatusServiceUnavailable {
		c.listener.lastRefusalAt.Store(time.Now().UnixNano())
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
