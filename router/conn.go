package router

import (
	"bufio"
	"errors"
	"io"
	"net"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/socket"
	"github.com/pangea-db/pangea/region/trust"
)

// maxAnswerHead is the size of a region's status line and headers, of which a version vector may be long.
const maxAnswerHead = 16 << 10

// conn is one connection to a region, used by one request at a time.
type conn struct {
	net.Conn  // the socket, or TLS over it
	socket    *socket.Conn
	in        *bufio.Reader
	safe      bool           // the request may be sent again elsewhere
	expired   bool           // the round trip was ended before its time
	cut       error          // why the request was not written to its end
	ended     bool           // the region will send no more
	told      bool           // so it has said, by TLS, along with its last bytes
	format    format.Version // that the region has told on this connection; 0 if none
	idleSince time.Time
}

func newConn(dialed net.Conn) *conn {
	c := &conn{Conn: dialed, socket: trust.Under(dialed).(*socket.Conn)}
	c.in = bufio.NewReaderSize(c, maxAnswerHead)
	return c
}

// Read implements io.Reader.
func (c *conn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if n > 0 { // TLS may tell of the end with the last bytes, and does so again
		c.told = err != nil
		return n, nil
	}
	c.ended = errors.Is(err, io.EOF)
	return n, err
}

// Close ends the connection at once: TLS would first wait to say so.
func (c *conn) Close() error { return c.socket.Close() }

// ask writes a request. It writes nothing, and returns false, if the
// region has closed c or sent anything on it: a write that fails would tell too late, as the request
// may have had its effect.
func (c *conn) ask(request []byte) (quiet bool) {
	if c.Conn == c.socket {
		quiet, c.cut = c.socket.Ask(request)
	} else if quiet = c.socket.Quiet() && !c.told && !trust.Stale(c.Conn); quiet {
		_, c.cut = c.Write(request)
	}
	return quiet
}

// expire ends a round trip under way.
func (c *conn) expire() {
	c.expired = true
	_ = c.SetDeadline(time.Unix(1, 0))
}

// receive reads the head of the answer. Its body is resp.BodyStream.
func (c *conn) receive(resp *fasthttp.Response) error {
	err := resp.ReadLimitBody(c.in, 0)
	switch {
	case c.cut == nil:
		return err
	case err != nil:
		return c.cut
	}
	resp.SetConnectionClose() // the region answered, and hung up before it had read everything
	return nil
}
