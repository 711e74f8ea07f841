package httpserver

import (
	"github.com/valyala/fasthttp"
)

// Gone reports whether the client of req has hung up. Nobody notices that before, as nobody reads
// from the connection while a request is answered.
func Gone(req *fasthttp.RequestCtx) bool {
	c, ok := req.Conn().(*conn)
	return ok && c.socket != nil && c.socket.Ended()
}
