package api

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/internal/rawjson"
	"github.com/pangea-db/pangea/region"
)

// Content types of responses.
const (
	contentJSON        = "application/json"
	contentProblem     = "application/problem+json"
	contentNDJSON      = "application/x-ndjson"
	contentEventStream = "text/event-stream"
	contentBinary      = "application/octet-stream"
)

func appendJSONString(b []byte, s string) []byte {
	b, _ = jsontext.AppendQuote(b, s) // The only error is invalid UTF-8, which AppendQuote replaces.
	return b
}

// growForLines makes room in b, which holds done of total lines, for the rest. It does so once, from the size of the
// first lines, because growing by append allocates about five times the size of a large response.
func growForLines(b []byte, done, total int) []byte {
	const sample, limit = 16, 1 << 20
	if done != sample {
		return b
	}
	rest := len(b) / done * (total - done)
	return slices.Grow(b, min(rest+rest/8, limit))
}

func appendTags(b []byte, tags []string) []byte {
	b = append(b, '[')
	for i, tag := range tags {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendJSONString(b, tag)
	}
	return append(b, ']')
}

// appendFields appends fields as a JSON object. Their values must already be JSON.
func appendFields(b []byte, fields []region.Field) []byte {
	b = append(b, '{')
	for i, f := range fields {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(append(appendJSONString(b, f.Name), ':'), f.Value...)
	}
	return append(b, '}')
}

// beginJSONResponse returns the response buffer with an open JSON object that has the member "key".
func (c *httpCall) beginJSONResponse() []byte {
	return appendJSONString(append(c.responseBody[:0], `{"key":`...), c.key)
}

// maxSafeInteger is 2^53-1, JavaScript's Number.MAX_SAFE_INTEGER.
const maxSafeInteger = "9007199254740991"

// appendCounterValue appends a counter's value. Beyond maxSafeInteger it adds the member "exact", with the value as a string.
func appendCounterValue(b []byte, value string) []byte {
	b = append(b, value...)
	digits := strings.TrimPrefix(value, "-")
	if len(digits) < len(maxSafeInteger) || len(digits) == len(maxSafeInteger) && digits <= maxSafeInteger {
		return b
	}
	return append(append(append(b, `,"exact":"`...), value...), '"')
}

// finishJSONResponse appends the version vector to the JSON object in the response buffer, closes the object, and sends it.
func (c *httpCall) finishJSONResponse(status int, class region.Class) error {
	c.responseBody = append(c.appendVersionVector(c.responseBody, class), '}')
	c.send(status, contentJSON)
	return nil
}

// appendVersionVector appends the JSON member "version_vector" for the content of a class, or of none if class is 0. The
// vector of a text is never shortened, because an edit must name the exact version that the client saw.
func (c *httpCall) appendVersionVector(b []byte, class region.Class) []byte {
	vector := c.responseVector.headerValue
	if class == region.Text {
		vector = c.responseVector.vector.String()
	}
	return append(append(append(b, `,"version_vector":"`...), vector...), '"')
}

// encodedVector is a version vector together with its encoding as a header value.
type encodedVector struct {
	vector      crdt.Vector
	headerValue string
}

// setResponseVector sets the version vector of the response. The last encoding is cached, because the vector changes only once
// per commit and most responses share it.
func (c *httpCall) setResponseVector(v crdt.Vector) {
	last := c.api.lastEncodedVector.Load()
	if last == nil || !maps.Equal(last.vector, v) {
		last = &encodedVector{v, c.api.Positions.ShortenVector(v).String()}
		c.api.lastEncodedVector.Store(last)
	}
	c.responseVector = last
}

// setHeaders sets the status, Content-Type and X-Version-Vector of the response.
func (c *httpCall) setHeaders(status int, contentType string) {
	c.req.SetStatusCode(status)
	c.req.SetContentType(contentType)
	if c.responseVector != nil {
		c.req.Response.Header.Set("X-Version-Vector", c.responseVector.headerValue)
		c.setStaleHeader()
	}
}

// send sets the response's status and headers, and sends the buffered response body.
func (c *httpCall) send(status int, contentType string) {
	c.setHeaders(status, contentType)
	if len(c.responseBody) == 0 || c.responseBody[len(c.responseBody)-1] == '}' {
		c.responseBody = append(c.responseBody, '\n')
	}
	if len(c.responseBody) <= maxCopiedResponseBytes {
		c.req.SetBody(c.responseBody)
		return
	}
	if httpserver.ReserveResponseMemory(c.req, len(c.responseBody)) != nil {
		c.respondError(c.responseOverMemoryBudgetProblem())
		return
	}
	c.req.Response.SetBodyRaw(c.responseBody) // SetBody would copy into a buffer that the connection retains.
	c.responseBody = nil
}

// respondJSON responds with v as JSON, without HTML escaping. It uses reflection, which is too slow for reads and
// writes of records.
func (c *httpCall) respondJSON(v any) error {
	out := bytes.NewBuffer(c.responseBody[:0])
	if err := rawjson.WriteLine(out, v); err != nil {
		return err
	}
	c.responseBody = out.Bytes()
	c.send(http.StatusOK, contentJSON)
	return nil
}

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
