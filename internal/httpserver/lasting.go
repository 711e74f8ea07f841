package httpserver

import (
	"cmp"
	"syscall"
	"time"

	"github.com/valyala/fasthttp"
)

// MaxLasting is how many answers without an end regions and routers send at once, besides MaxConns.
const MaxLasting = 16384

// lastWords is how long such an answer may go on after the server has begun to stop.
const lastWords = 200 * time.Millisecond

// Last declares that the answer to req has no end, and keeps so many files open. Its connection no longer counts among MaxConns,
// is closed after the answer, and does not delay a stop. Last returns false if there are MaxLasting such answers, or if they would
// take over three quarters of the files that the process may open.
func Last(req *fasthttp.RequestCtx, files int) bool {
	c, ok := req.Conn().(*conn)
	if !ok {
		return false
	}
	cs := c.of
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if n := len(cs.lasting); n >= cmp.Or(cs.server.MaxLasting, MaxLasting) || uint64((n+1)*files) > maxFiles()/4*3 {
		return false
	}
	delete(cs.open, c)
	cs.lasting[c] = struct{}{}
	req.SetConnectionClose()
	return true
}

func maxFiles() uint64 {
	limit := syscall.Rlimit{Cur: 1 << 20}
	_ = syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) // fails for other resources only
	return limit.Cur
}

// closeLasting ends the connections whose answers have no end.
func (cs *conns) closeLasting() {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	for c := range cs.lasting {
		_ = c.plain.Close()
	}
}
