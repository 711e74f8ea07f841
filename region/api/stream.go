package api

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
)

// bodyStream is a response body that is produced while it is sent, after the handler has returned. Closing it finishes
// the request and releases the request's buffers.
type bodyStream struct {
	*httpCall
	write    func(io.Writer) error
	panicked bool
}

// streamResponse responds with the output of write, flushing after each Write. If write fails, the connection is closed, so
// that the client notices the truncation.
func (c *httpCall) streamResponse(write func(io.Writer) error) {
	c.streaming = true
	c.req.Response.SetBodyStream(&bodyStream{httpCall: c, write: write}, -1)
}

// streamOrBuffer streams the output of write to the client. For HTTP/1.0, which lacks chunked encoding, it buffers
// instead.
func (c *httpCall) streamOrBuffer(write func(io.Writer) error) error {
	if c.req.Request.Header.IsHTTP11() {
		c.streamResponse(write)
		return nil
	}
	var whole bytes.Buffer
	if err := write(&whole); err != nil {
		return err
	}
	c.req.Response.SetBodyRaw(whole.Bytes())
	return nil
}

// WriteTo implements io.WriterTo. It turns a panic into an error, so that only this connection is closed and the
// process survives.
func (s *bodyStream) WriteTo(w io.Writer) (n int64, err error) {
	defer func() {
		if p := recover(); p != nil {
			s.panicked, err = true, fmt.Errorf("panic: %v\n%s", p, debug.Stack())
			s.api.cfg.Logger.Error("response aborted", s.trace.IDAttr(), s.routeLogAttr(), "err", err)
		}
	}()
	return 0, s.write(w)
}

// SupportsBodyWriteTo implements fasthttp.BodyWriterTo. It makes fasthttp call WriteTo instead of Read.
func (s *bodyStream) SupportsBodyWriteTo() bool { return true }

func (s *bodyStream) Read([]byte) (int, error) { return 0, errors.ErrUnsupported }

// Close implements io.Closer. The server calls it after the body was sent, has failed, or was replaced by an error
// response.
func (s *bodyStream) Close() error {
	if s.streaming {
		s.finish(s.panicked)
	}
	return nil
}
