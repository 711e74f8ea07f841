package router

import (
	"bufio"
	"errors"
	"net"
	"os"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/socket"
	"github.com/pangea-db/pangea/region/trust"
)

// maxResponseHeaderBytes limits a region's status line and headers, which may include a long version vector.
const maxResponseHeaderBytes = 16 << 10

// lateReadTimeout is the further time for reading a response that has arrived when the deadline is noticed.
const lateReadTimeout = time.Second

// conn is one connection to a region, used by one request at a time.
type conn struct {
	net.Conn         // the socket, or TLS over it
	socket           *socket.Conn
	reader           *bufio.Reader
	requestRetryable bool           // the current request may be retried in another region
	movableRead      atomic.Bool    // the current request is a read that another region may serve
	roundTripAborted bool           // the router has aborted the current round trip
	deadlineExtended bool           // the current round trip has been given lateReadTimeout
	writeErr         error          // the error that interrupted writing the request
	pendingEOF       bool           // TLS returned EOF together with data, and Read has not returned the EOF yet
	formatVersion    format.Version // the data format version that the region advertised on this connection; 0 if unknown
	idleSince        time.Time
	onTimeout        func() (renewed bool) // if not nil, it may set a later deadline when a read has timed out
}

func newConn(dialed net.Conn) *conn {
	c := &conn{Conn: dialed, socket: trust.UnderlyingConn(dialed).(*socket.Conn)}
	c.reader = bufio.NewReaderSize(c, maxResponseHeaderBytes)
	return c
}

// Read implements io.Reader. After the deadline, it still reads a response that has arrived, because an overloaded
// router may reach a connection seconds late. That can also postpone an abort by lateReadTimeout.
func (c *conn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	for n == 0 && errors.Is(err, os.ErrDeadlineExceeded) && c.onTimeout != nil && c.onTimeout() {
		n, err = c.Conn.Read(p)
	}
	if n == 0 && errors.Is(err, os.ErrDeadlineExceeded) && !c.deadlineExtended && !c.socket.NothingToRead() {
		c.deadlineExtended = true
		_ = c.SetDeadline(time.Now().Add(lateReadTimeout)) // fails only if c is closed, which the read will report
		n, err = c.Conn.Read(p)
	}
	if n > 0 { // TLS may return io.EOF with the last bytes; the next Read returns it again
		c.pendingEOF = err != nil
		return n, nil
	}
	return n, err
}

// Close closes the socket directly, because sending the TLS close notification could block.
func (c *conn) Close() error { return c.socket.Close() }

// sendIfUsable writes request, or returns false if the region has closed the connection or sent unexpected data. It
// checks before writing, because after a failed write it is unknown whether the request took effect.
func (c *conn) sendIfUsable(request []byte) (usable bool) {
	if c.Conn == c.socket {
		usable, c.writeErr = c.socket.SendAndWait(request)
	} else if usable = c.socket.NothingToRead() && !c.pendingEOF && !trust.HasStaleCertificates(c.Conn); usable {
		_, c.writeErr = c.Write(request)
	}
	return usable
}

// abortRoundTrip aborts the round trip in progress by moving its deadline into the past.
func (c *conn) abortRoundTrip() {
	c.roundTripAborted = true
	_ = c.SetDeadline(time.Unix(1, 0))
}

// receive reads the response headers into resp. The body is then available from resp.BodyStream.
func (c *conn) receive(resp *fasthttp.Response) error {
	err := resp.ReadLimitBody(c.reader, 0)
	switch {
	case c.writeErr == nil:
		return err
	case err != nil:
		return c.writeErr
	}
	resp.SetConnectionClose() // the region responded and hung up before it had read the whole request
	return nil
}
