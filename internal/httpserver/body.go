package httpserver

import (
	"cmp"
	"errors"
	"io"

	"github.com/valyala/fasthttp"
)

// ErrTooLarge says that a body is longer than allowed.
var ErrTooLarge = errors.New("the body is too large")

// ReadBody appends the whole body of req to b, which is empty, or returns an error: ErrTooLarge for
// more than limit bytes, ErrNoRoom if others hold the memory. It waits as long as the client sends its share.
func ReadBody(req *fasthttp.RequestCtx, b []byte, limit int) ([]byte, error) {
	length, body := req.Request.Header.ContentLength(), req.RequestBodyStream()
	if length > limit {
		return b, ErrTooLarge
	}
	if body == nil {
		return b, nil
	}
	c, _ := req.Conn().(*conn)
	need := 512
	if length >= 0 {
		need = min(length+1, small)
	}
	b, err := c.grow(b, need)
	for sent := 0; err == nil; {
		n := 0
		n, err = body.Read(b[len(b):min(cap(b), limit+1)])
		b = b[:len(b)+n]
		switch {
		case len(b) > limit:
			return b, ErrTooLarge
		case err == io.EOF:
			return b, cmp.Or(whole(req), c.holdSmall(len(b)))
		case err != nil:
			return b, err
		}
		if sent, err = c.sent(sent + n); err == nil {
			b, err = c.grow(b, 1)
		}
	}
	return b, err
}

// Unread reports whether the body of req was not read to its end.
func Unread(req *fasthttp.RequestCtx) bool {
	c, ok := req.Conn().(*conn)
	return !ok || req.RequestBodyStream() != nil && c.read != req.ConnRequestNum()
}

// whole notes that the body of req was read to its end, unless the client has hung up before that:
// fasthttp does not tell one from the other.
func whole(req *fasthttp.RequestCtx) error {
	if c, ok := req.Conn().(*conn); ok {
		if c.ended {
			return io.ErrUnexpectedEOF
		}
		c.read = req.ConnRequestNum()
	}
	return nil
}

// Gunzip appends what packed, the body of req, unpacks to to b, which is empty, or returns an error: ErrTooLarge
// for more than limit bytes, ErrNoRoom if others hold the memory.
func Gunzip(req *fasthttp.RequestCtx, b, packed []byte, limit int) ([]byte, error) {
	c, _ := req.Conn().(*conn)
	unpacked := bounded{c, b, limit}
	_, err := fasthttp.WriteGunzip(&unpacked, packed)
	return unpacked.bytes, err
}

// bounded is a buffer for at most limit bytes.
type bounded struct {
	conn  *conn
	bytes []byte
	limit int
}

// Write implements io.Writer.
func (b *bounded) Write(p []byte) (n int, err error) {
	if len(p) > b.limit-len(b.bytes) {
		return 0, ErrTooLarge
	}
	if b.bytes, err = b.conn.grow(b.bytes, len(p)); err != nil {
		return 0, err
	}
	b.bytes = append(b.bytes, p...)
	return len(p), nil
}

// Refused is called with each answer that is an error. If the body was not read to its end, the
// client may still be sending, and gets time to read the answer before the connection is closed.
func Refused(req *fasthttp.RequestCtx) {
	if c, ok := req.Conn().(*conn); ok {
		c.sending.Store(Unread(req))
	}
}
