package httpserver

import (
	"cmp"
	"errors"
	"time"

	"github.com/valyala/fasthttp"
)

// MaxConns is how many connections regions and routers serve at once. Each takes 30 to 70 KB.
const MaxConns = 16384

// ErrTooManyConns is passed to Server.ErrorHandler for a request on a connection that exceeds MaxConns.
var ErrTooManyConns = errors.New("too many connections")

const (
	// minIdleForEviction is how long a connection must be idle before it may be closed to admit a new one. Closing a
	// busier connection could cut off a request that is just being sent.
	minIdleForEviction = time.Second
	// evictionSampleSize is how many connections are examined to find one to evict. The one that has been idle longest
	// is closed.
	evictionSampleSize = 32
)

// admit registers a new connection. At the connection limit it evicts an idle connection or, if there is none, marks
// the new one so that its request is refused. At 25 % over the limit it returns false, and the caller must close the
// connection without a response. The caller holds mu.
func (cs *listener) admit(c *conn) (ok bool) {
	limit := cmp.Or(cs.server.MaxConns, MaxConns)
	if len(cs.openConns) >= limit && !cs.evictIdle() {
		c.overConnLimit = true
	}
	if len(cs.openConns) > limit+limit/4 {
		return false
	}
	cs.openConns[c] = struct{}{}
	return true
}

// evictIdle closes the longest idle connection of a random sample, and reports whether it found one to close.
func (cs *listener) evictIdle() bool {
	var oldest *conn
	since, looked := time.Now().Add(-minIdleForEviction).UnixNano(), 0
	for c := range cs.openConns { // map iteration starts at a random position
		if idle := c.idleSince.Load(); idle != 0 && idle < since {
			oldest, since = c, idle
		}
		if looked++; looked == evictionSampleSize {
			break
		}
	}
	if oldest == nil || !oldest.idleSince.CompareAndSwap(since, 0) {
		return false
	}
	_ = oldest.rawConn.Close()
	delete(cs.openConns, oldest)
	return true
}

// onStateChange is fasthttp's ConnState hook. It releases the memory of a finished request, and tracks idle time.
func (c *conn) onStateChange(state fasthttp.ConnState) {
	if c.releaseMemory(state); state == fasthttp.StateIdle {
		c.idleSince.Store(time.Now().UnixNano())
		c.clientMayStillBeSending.Store(false) // fasthttp keeps a connection only if it has discarded the rest of the body.
	} else {
		c.idleSince.Store(0)
	}
}

// handle passes req to Server.Handler, or to Server.ErrorHandler if its connection exceeds the limit.
func (s *Server) handle(req *fasthttp.RequestCtx) {
	c := req.Conn().(*conn)
	if c.overConnLimit {
		s.ErrorHandler(req, ErrTooManyConns)
	} else {
		s.Handler(req)
	}
	if c.overConnLimit || c.listener.keepAliveOff.Load() {
		req.SetConnectionClose()
	}
}
