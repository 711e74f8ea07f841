package router

import (
	"bufio"
	"errors"
	"io"
	"net"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/socket"
)

// maxAnswerHead is the size of a region's status line and headers, of which a version vector may be long.
const maxAnswerHead = 16 << 10

// conn is one connection to a region, used by one request at a time.
type conn struct {
	*socket.Conn
	in        *bufio.Reader
	safe      bool  // the request may be sent again elsewhere
	expired   bool  // the round trip was ended before its time
	cut       error // why the request was not written to its end
	ended     bool  // the region will send no more
	format    int   // that the region has told on this connection; 0 if none
	idleSince time.Time
}

func newConn(dialed net.Conn) *conn {
	c := &conn{Conn: socket.New(dialed.(*net.TCPConn))}
	c.in = bufio.NewReaderSize(c, maxAnswerHead)
	return c
}

// Read implements io.Reader.
func (c *conn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.ended = errors.Is(err, io.EOF)
	return n, err
}

// ask writes a request, and waits until an answer begins. It writes nothing, and returns false, if the
// region has closed c or sent anything on it: a write that fails would tell too late, as the request
// may have had its effect.
func (c *conn) ask(request []byte) (quiet bool) {
	quiet, c.cut = c.Ask(request)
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
