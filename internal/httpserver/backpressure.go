package httpserver

import (
	"net/http"
	"time"

	"github.com/valyala/fasthttp"
)

const (
	// refusedBytesPerSecond is about the highest rate at which a server reads bodies that it then refuses.
	refusedBytesPerSecond = 32 << 20
	// maxPause leaves half of a router's timeout to a request that waits for the end of a pause.
	maxPause = 5 * time.Second
)

// refusedBodyBytes returns the size of a small request body that got the status 503, and otherwise 0.
func refusedBodyBytes(req *fasthttp.RequestCtx) int {
	if n := req.Request.Header.ContentLength(); IsSmallBody(n) && req.Response.StatusCode() == http.StatusServiceUnavailable {
		return n
	}
	return 0
}

// pause delays further reading from a connection on which a body of n bytes was refused. The refusal has already been
// sent. Without the pause, thousands of clients that ignore Retry-After would leave no processor time for the accepted
// requests. It grows with the bodies of all paused connections, and is negligible while those are few.
func (cs *listener) pause(n int) {
	if n == 0 {
		return
	}
	total := cs.refusedBytes.Add(int64(n))
	defer cs.refusedBytes.Add(-int64(n))
	select {
	case <-time.After(min(time.Duration(total)*time.Second/refusedBytesPerSecond, maxPause)):
	case <-cs.stopping:
	}
}
