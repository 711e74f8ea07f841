package httpserver

import (
	"cmp"
	"syscall"
	"time"

	"github.com/valyala/fasthttp"
)

// MaxStreams is how many open-ended responses, such as change feeds, a region or router serves at once, in addition to
// MaxConns.
const MaxStreams = 16384

// streamShutdownGrace is how long an open-ended response may continue after shutdown has begun.
const streamShutdownGrace = 200 * time.Millisecond

// BeginStream marks the response to req as a long-lived stream. A stream does not count toward MaxConns or delay
// shutdown, and its connection is not reused. BeginStream returns false if there are too many streams or too few file
// descriptors.
func BeginStream(req *fasthttp.RequestCtx, descriptorCount int) bool {
	c, ok := req.Conn().(*conn)
	if !ok {
		return false
	}
	cs := c.listener
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if n := len(cs.streamingConns); n >= cmp.Or(cs.server.MaxStreams, MaxStreams) || uint64((n+1)*descriptorCount) > fileDescriptorLimit()/4*3 {
		return false
	}
	delete(cs.openConns, c)
	cs.streamingConns[c] = struct{}{}
	req.SetConnectionClose()
	return true
}

func fileDescriptorLimit() uint64 {
	limit := syscall.Rlimit{Cur: 1 << 20}
	_ = syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) // cannot fail for RLIMIT_NOFILE
	return limit.Cur
}

// closeStreams closes the connections of all open-ended responses.
func (cs *listener) closeStreams() {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	for c := range cs.streamingConns {
		_ = c.rawConn.Close()
	}
}
