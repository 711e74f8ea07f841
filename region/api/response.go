package api

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/httpserver"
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

func appendString(b []byte, s string) []byte {
	b, _ = jsontext.AppendQuote(b, s) // The only error is invalid UTF-8, which AppendQuote replaces.
	return b
}

func appendTags(b []byte, tags []string) []byte {
	b = append(b, '[')
	for i, tag := range tags {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendString(b, tag)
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
		b = append(append(appendString(b, f.Name), ':'), f.Value...)
	}
	return append(b, '}')
}

// beginObject starts the response body with {"<name>":"<key>","<member>": and leaves the value to the caller.
func (c *call) beginObject(name, member string) {
	c.out = append(append(append(c.out[:0], `{"`...), name...), `":`...)
	c.out = appendString(c.out, c.key)
	c.out = append(append(append(c.out, `,"`...), member...), `":`...)
}

// respondValue responds with the key and its value. text must be JSON.
func (c *call) respondValue(text string) error {
	c.beginObject("key", "value")
	c.out = append(c.out, text...)
	return c.finishObject(http.StatusOK)
}

// respondCount responds with a counter's value.
func (c *call) respondCount(value string) error {
	c.beginObject("key", "value")
	c.out = appendCount(c.out, value)
	return c.finishObject(http.StatusOK)
}

// maxSafeInteger is 2^53-1, JavaScript's Number.MAX_SAFE_INTEGER.
const maxSafeInteger = "9007199254740991"

// appendCount appends a counter's value. Beyond maxSafeInteger it adds the member "exact", with the value as a string.
func appendCount(b []byte, value string) []byte {
	b = append(b, value...)
	digits := strings.TrimPrefix(value, "-")
	if len(digits) < len(maxSafeInteger) || len(digits) == len(maxSafeInteger) && digits <= maxSafeInteger {
		return b
	}
	return append(append(append(b, `,"exact":"`...), value...), '"')
}

// finishObject appends the version vector to the JSON object in the response buffer, closes the object, and sends it.
func (c *call) finishObject(status int) error {
	c.out = append(c.appendVersion(c.out), '}')
	c.send(status, contentJSON)
	return nil
}

// appendVersion appends the JSON member "version_vector".
func (c *call) appendVersion(b []byte) []byte {
	return append(append(append(b, `,"version_vector":"`...), c.version.value...), '"')
}

// respondMinimal responds with 204 to a write that has "Prefer: return=minimal".
func (c *call) respondMinimal() error {
	c.setHeaders(http.StatusNoContent, "")
	c.req.Response.Header.Set("Preference-Applied", "return=minimal")
	return nil
}

// encodedVector is a version vector together with its encoding as a header value.
type encodedVector struct {
	vector crdt.Vector
	value  string
}

// setVersion sets the version vector of the response. The last encoding is cached, because the vector changes only once
// per commit and most responses share it.
func (c *call) setVersion(v crdt.Vector) {
	last := c.api.lastVector.Load()
	if last == nil || !maps.Equal(last.vector, v) {
		last = &encodedVector{v, c.api.Positions.ShortenVector(v).String()}
		c.api.lastVector.Store(last)
	}
	c.version = last
}

// setHeaders sets the status, Content-Type and X-Version-Vector of the response.
func (c *call) setHeaders(status int, contentType string) {
	c.req.SetStatusCode(status)
	c.req.SetContentType(contentType)
	if c.version != nil {
		c.req.Response.Header.Set("X-Version-Vector", c.version.value)
	}
}

// send sets the response's status and headers, and sends the buffered response body.
func (c *call) send(status int, contentType string) {
	c.setHeaders(status, contentType)
	if len(c.out) == 0 || c.out[len(c.out)-1] == '}' {
		c.out = append(c.out, '\n')
	}
	if len(c.out) <= maxCopiedResponse {
		c.req.SetBody(c.out)
		return
	}
	if httpserver.ReserveResponse(c.req, len(c.out)) != nil {
		c.fail(c.responseMemoryProblem())
		return
	}
	c.req.Response.SetBodyRaw(c.out) // SetBody would copy into a buffer that the connection retains.
	c.out = nil
}

// respondJSON responds with v as JSON, without HTML escaping. It uses reflection, which is too slow for reads and
// writes of records.
func (c *call) respondJSON(v any) error {
	out := bytes.NewBuffer(c.out[:0])
	encoder := json.NewEncoder(out)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(v); err != nil {
		return err
	}
	c.out = out.Bytes()
	c.send(http.StatusOK, contentJSON)
	return nil
}
