package httpserver

import (
	"cmp"
	"errors"
	"time"

	"github.com/valyala/fasthttp"
)

// MaxConns is how many connections regions and routers serve at once. Each takes 30 to 70 KB.
const MaxConns = 16384

// ErrCrowded is given to Server.Refuse for the request of a connection that is one too many.
var ErrCrowded = errors.New("too many connections")

const (
	// longIdle is how long a connection must have been idle to be closed for a new one. A client that is about to use it would
	// not know whether its request has arrived.
	longIdle = time.Second
	// samples is among how many connections the longest idle one is chosen.
	samples = 32
)

// admit counts a new connection, with mu locked. Beyond the limit it takes the place of an idle one. If there is none, it is
// only told to come again, and beyond a quarter more not even that: ok is false.
func (cs *conns) admit(c *conn) (ok bool) {
	most := cmp.Or(cs.server.MaxConns, MaxConns)
	if len(cs.open) >= most && !cs.closeIdle() {
		c.surplus = true
	}
	if len(cs.open) > most+most/4 {
		return false
	}
	cs.open[c] = struct{}{}
	return true
}

// closeIdle closes a connection that has been idle for long, if it finds one.
func (cs *conns) closeIdle() bool {
	var oldest *conn
	since, looked := time.Now().Add(-longIdle).UnixNano(), 0
	for c := range cs.open { // from a random place
		if idle := c.idleSince.Load(); idle != 0 && idle < since {
			oldest, since = c, idle
		}
		if looked++; looked == samples {
			break
		}
	}
	if oldest == nil || !oldest.idleSince.CompareAndSwap(since, 0) {
		return false
	}
	_ = oldest.plain.Close()
	delete(cs.open, oldest)
	return true
}

// enter is called when the state of a connection changes.
func (c *conn) enter(state fasthttp.ConnState) {
	if c.leave(state); state == fasthttp.StateIdle {
		c.idleSince.Store(time.Now().UnixNano())
	} else {
		c.idleSince.Store(0)
	}
}

// answer is Server.Answer, except on a connection that is one too many.
func (s *Server) answer(req *fasthttp.RequestCtx) {
	if c := req.Conn().(*conn); c.surplus {
		s.Refuse(req, ErrCrowded)
		req.SetConnectionClose()
		return
	}
	s.Answer(req)
}
