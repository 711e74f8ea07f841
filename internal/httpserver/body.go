package httpserver

import (
	"cmp"
	"errors"
	"io"

	"github.com/valyala/fasthttp"
)

// ErrTooLarge means that a body is longer than allowed.
var ErrTooLarge = errors.New("the body is too large")

// chunkedLength is the Content-Length that fasthttp reports for chunked encoding.
const chunkedLength = -1

// ReadBody waits behind the bodies of earlier requests, and then calls ReadBodyNow. After ErrBodyQueueTimeout the server
// discards a body of up to 256 KiB, and keeps the connection.
func ReadBody(req *fasthttp.RequestCtx, b []byte, limit int) ([]byte, error) {
	length := req.Request.Header.ContentLength()
	if c, ok := req.Conn().(*conn); ok && length <= limit {
		if err := c.listener.bodyQueue.wait(length); err != nil {
			return b, err
		}
	}
	return ReadBodyNow(req, b, limit)
}

// ReadBodyNow appends the whole body of req to the empty buffer b. It returns ErrTooLarge for a body of more than limit
// bytes, and ErrNoMemory if the memory budget is exhausted. It keeps waiting as long as the client sends at least
// minBytesPerSecond.
func ReadBodyNow(req *fasthttp.RequestCtx, b []byte, limit int) ([]byte, error) {
	length, body := req.Request.Header.ContentLength(), req.RequestBodyStream()
	if length > limit {
		return b, ErrTooLarge
	}
	if body == nil {
		return b, nil
	}
	c, _ := req.Conn().(*conn)
	defer c.resetTransferTime() // A slow sender still gets its response.
	need, final := 512, limit+1
	if length >= 0 {
		final = length + 1
		need = min(final, smallBodyLimit+1) // The buffer of a large body is charged before the body arrives.
	}
	b, err := c.growBuffer(b, need, final)
	for sent := 0; err == nil; {
		n := 0
		n, err = body.Read(b[len(b):min(cap(b), limit+1)])
		b = b[:len(b)+n]
		switch {
		case len(b) > limit:
			return b, ErrTooLarge
		case err == io.EOF:
			return b, cmp.Or(markBodyRead(req), c.reserveSmallBodyMemory(len(b)))
		case err != nil:
			return b, err
		case c.mustYieldMemory():
			return b, ErrNoMemory
		}
		if sent, err = c.extendReadDeadline(sent + n); err == nil {
			b, err = c.growBuffer(b, 1, final)
		}
	}
	return b, err
}

// BodyUnread reports whether part of the body of req is still unread.
func BodyUnread(req *fasthttp.RequestCtx) bool {
	c, ok := req.Conn().(*conn)
	return !ok || req.RequestBodyStream() != nil && c.lastFullyReadRequestNumber != req.ConnRequestNum()
}

// markBodyRead records that the body of req was read completely. It returns io.ErrUnexpectedEOF if the client hung up
// early. fasthttp itself reports a truncated body as a plain io.EOF.
func markBodyRead(req *fasthttp.RequestCtx) error {
	if c, ok := req.Conn().(*conn); ok {
		if c.sawEOF {
			return io.ErrUnexpectedEOF
		}
		c.lastFullyReadRequestNumber = req.ConnRequestNum()
	}
	return nil
}

// Gunzip decompresses the body of req into the empty buffer b. It returns ErrTooLarge for a result of more
// than limit bytes, and ErrNoMemory if the memory budget is exhausted.
func Gunzip(req *fasthttp.RequestCtx, b, compressed []byte, limit int) ([]byte, error) {
	c, _ := req.Conn().(*conn)
	unpacked := limitedBuffer{c, b, limit}
	_, err := fasthttp.WriteGunzip(&unpacked, compressed)
	return unpacked.bytes, err
}

// limitedBuffer is a buffer of at most limit bytes that is charged to the server's memory budget.
type limitedBuffer struct {
	conn  *conn
	bytes []byte
	limit int
}

// Write implements io.Writer.
func (b *limitedBuffer) Write(p []byte) (n int, err error) {
	if len(p) > b.limit-len(b.bytes) {
		return 0, ErrTooLarge
	}
	if b.bytes, err = b.conn.growBuffer(b.bytes, len(p), b.limit); err != nil {
		return 0, err
	}
	b.bytes = append(b.bytes, p...)
	return len(p), nil
}

// LingerIfBodyUnread delays closing the connection while the client may still be sending. An immediate close would
// reset the connection and lose the response. Call it for every error response.
func LingerIfBodyUnread(req *fasthttp.RequestCtx) {
	if c, ok := req.Conn().(*conn); ok {
		c.clientMayStillBeSending.Store(BodyUnread(req))
	}
}
