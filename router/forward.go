package router

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"iter"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region/contract"
)

// forwardResponse sends a region's response to the client. A body that is not fully buffered, or that has trailers, is
// streamed after the handler has returned. The request and the response remain in use until the stream ends.
func (f *proxyRequest) forwardResponse(a *response) {
	out := &f.req.Response
	hop := hopByHopHeaders(a.resp.Header.PeekAll("Connection"))
	for name, value := range a.resp.Header.All() {
		if !hop.has(name) {
			out.Header.AddBytesKV(name, value)
		}
	}
	out.SetStatusCode(a.resp.StatusCode())
	if f.isChangeFeed && a.isFeed() {
		f.startFeed(a)
		return
	}
	a.idleTimeout = f.responseIdleTimeout
	if a.conn != nil && f.route.Kind == contract.Batch {
		a.conn.onTimeout = a.renewBatchDeadline
	}
	whole := a.conn == nil && len(a.resp.Header.PeekTrailerKeys()) == 0
	if whole || !f.req.Request.Header.IsHTTP11() { // HTTP/1.0 has neither chunks nor trailers
		n, err := a.copyTo(out.BodyWriter())
		if err = cmp.Or(err, httpserver.ReserveResponseMemory(f.req, int(n))); err != nil {
			out.ResetBody()
			refuse(f.req, unknownOutcomeRefusal(a.name, f.readOnly))
		}
		if !whole {
			f.recordResponseVector(a) // The trailer has been read only now.
		}
		a.release()
		return
	}
	f.streaming = true
	f.refCount.Add(1)
	out.SetBodyStream(&streamedBody{f, a}, max(a.resp.Header.ContentLength(), -1))
}

// copyTo copies the body to w as it arrives.
func (a *response) copyTo(w io.Writer) (written int64, err error) {
	for err == nil {
		n, failed := w.Write(a.bufferedBody)
		if written += int64(n); failed != nil {
			return written, failed
		}
		a.bufferedBody = a.buffer[:0]
		err = a.readNextPart()
	}
	if err != io.EOF {
		return written, err
	}
	n, err := w.Write(a.bufferedBody)
	return written + int64(n), err
}

// streamedBody is a response body that is forwarded while it is still arriving from the region.
type streamedBody struct {
	*proxyRequest
	*response
}

// WriteTo implements io.WriterTo. An error makes the server close the connection, which is the only way to show the
// client that the response is truncated.
func (p *streamedBody) WriteTo(w io.Writer) (int64, error) {
	n, err := p.copyTo(w)
	if err != nil {
		return n, err
	}
	p.recordResponseVector(p.response) // a batch reports its final version vector in a trailer
	out := &p.req.Response.Header
	for name, value := range trailers(&p.resp.Header) {
		if err := out.AddTrailerBytes(name); err != nil {
			return n, err
		}
		out.AddBytesKV(name, value)
	}
	return n, nil
}

// SupportsBodyWriteTo implements fasthttp.BodyWriterTo. It makes fasthttp call WriteTo instead of Read.
func (p *streamedBody) SupportsBodyWriteTo() bool { return true }

func (p *streamedBody) Read([]byte) (int, error) { return 0, errors.ErrUnsupported }

// Close implements io.Closer. The server calls it after sending the body, or after failing to.
func (p *streamedBody) Close() error {
	p.release()
	p.finish()
	p.unref()
	return nil
}

// trailers yields the HTTP trailers of a response whose body has been read.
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
