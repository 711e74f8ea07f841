package api

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
)

// stream is a body that is sent while it is made. The handler has returned by then, and the
// call ends with the body.
type stream struct {
	*call
	write    func(io.Writer) error
	panicked bool
}

// stream answers with what write writes; each Write is sent at once. If it fails, the
// connection breaks, so that the client does not take a part for the whole.
func (c *call) stream(write func(io.Writer) error) {
	c.streams = true
	c.req.Response.SetBodyStream(&stream{call: c, write: write}, -1)
}

// parts answers with what write writes. It is sent as stream does, but HTTP/1.0 has no chunks: its
// clients get the whole at once.
func (c *call) parts(write func(io.Writer) error) error {
	if c.req.Request.Header.IsHTTP11() {
		c.stream(write)
		return nil
	}
	var whole bytes.Buffer
	if err := write(&whole); err != nil {
		return err
	}
	c.req.Response.SetBodyRaw(whole.Bytes())
	return nil
}

// WriteTo implements io.WriterTo. A panic breaks this one connection.
func (s *stream) WriteTo(w io.Writer) (n int64, err error) {
	defer func() {
		if p := recover(); p != nil {
			s.panicked, err = true, fmt.Errorf("panic: %v\n%s", p, debug.Stack())
			s.api.cfg.Logger.Error("answer aborted", s.trace.Attr(), s.routeAttr(), "err", err)
		}
	}()
	return 0, s.write(w)
}

// SupportsBodyWriteTo implements fasthttp.BodyWriterTo: call WriteTo, and Read never.
func (s *stream) SupportsBodyWriteTo() bool { return true }

func (s *stream) Read([]byte) (int, error) { return 0, errors.ErrUnsupported }

// Close implements io.Closer. The server calls it when the body was sent, or cannot be, and when a problem takes its place.
func (s *stream) Close() error {
	if s.streams {
		s.end(s.panicked)
	}
	return nil
}
