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

// BeginStream declares that the response to req is open-ended and uses the given number of file descriptors. Its
// connection no longer counts toward MaxConns, is closed after the response, and does not delay shutdown. BeginStream
// returns false if there are MaxStreams streams already, or if streams would use more than three quarters of the file
// descriptor limit.
func BeginStream(req *fasthttp.RequestCtx, files int) bool {
	c, ok := req.Conn().(*conn)
	if !ok {
		return false
	}
	cs := c.listener
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if n := len(cs.streamingConns); n >= cmp.Or(cs.server.MaxStreams, MaxStreams) || uint64((n+1)*files) > fileDescriptorLimit()/4*3 {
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
