package router

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"iter"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
)

// pass answers the client with a. What is not here yet, or has trailers, is sent after the handler has
// returned: a and the flight are in use until then.
func (f *flight) pass(a *answer) {
	out := &f.req.Response
	hop := hopByHop(a.resp.Header.PeekAll("Connection"))
	for name, value := range a.resp.Header.All() {
		if !hop.has(name) {
			out.Header.AddBytesKV(name, value)
		}
	}
	out.SetStatusCode(a.resp.StatusCode())
	if f.feed && a.isFeed() {
		f.follow(a)
		return
	}
	a.pause = f.pause
	whole := a.conn == nil && len(a.resp.Header.PeekTrailerKeys()) == 0
	if whole || !f.req.Request.Header.IsHTTP11() { // HTTP/1.0 has neither chunks nor trailers
		n, err := a.copyTo(out.BodyWriter())
		if err = cmp.Or(err, httpserver.HoldAnswer(f.req, int(n))); err != nil {
			out.ResetBody()
			refuse(f.req, outcomeUnknown(a.name, f.safe))
		}
		a.release()
		return
	}
	f.streams = true
	f.users.Add(1)
	out.SetBodyStream(&passing{f, a}, max(a.resp.Header.ContentLength(), -1))
}

// copyTo copies the body, each part as it comes.
func (a *answer) copyTo(w io.Writer) (written int64, err error) {
	for err == nil {
		n, failed := w.Write(a.head)
		if written += int64(n); failed != nil {
			return written, failed
		}
		a.head = a.buffer[:0]
		err = a.goOn()
	}
	if err != io.EOF {
		return written, err
	}
	n, err := w.Write(a.head)
	return written + int64(n), err
}

// passing is the body of an answer that is sent while it arrives.
type passing struct {
	*flight
	*answer
}

// WriteTo implements io.WriterTo. If it fails, the connection breaks: only that tells the client that
// the answer is not whole.
func (p *passing) WriteTo(w io.Writer) (int64, error) {
	n, err := p.copyTo(w)
	if err != nil {
		return n, err
	}
	p.shown(p.answer) // a batch tells its last vector at its end
	out := &p.req.Response.Header
	for name, value := range trailers(&p.resp.Header) {
		if err := out.AddTrailerBytes(name); err != nil {
			return n, err
		}
		out.AddBytesKV(name, value)
	}
	return n, nil
}

// SupportsBodyWriteTo implements fasthttp.BodyWriterTo: call WriteTo, and Read never.
func (p *passing) SupportsBodyWriteTo() bool { return true }

func (p *passing) Read([]byte) (int, error) { return 0, errors.ErrUnsupported }

// Close implements io.Closer. The server calls it when the body was sent, or cannot be.
func (p *passing) Close() error {
	p.release()
	p.land()
	p.leave()
	return nil
}

// trailers are the fields after a body, once that has been read.
func trailers(h *fasthttp.ResponseHeader) iter.Seq2[[]byte, []byte] {
	return func(yield func(name, value []byte) bool) {
		if len(h.PeekTrailerKeys()) == 0 {
			return
		}
		for line := range bytes.Lines(h.TrailerHeader()) {
			name, value, ok := bytes.Cut(bytes.TrimSuffix(line, []byte("\r\n")), []byte(": "))
			if ok && !yield(name, value) {
				return
			}
		}
	}
}
