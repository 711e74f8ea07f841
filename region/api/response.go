package api

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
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

// beginJSONResponse starts the response body with {"key":"<key>","<member>": and leaves the value to the caller.
func (c *httpCall) beginJSONResponse(member string) {
	c.responseBody = appendJSONString(append(c.responseBody[:0], `{"key":`...), c.key)
	c.responseBody = append(append(append(c.responseBody, `,"`...), member...), `":`...)
}

// respondValue responds with the key and its value. text must be JSON.
func (c *httpCall) respondValue(text string) error {
	c.beginJSONResponse("value")
	c.responseBody = append(c.responseBody, text...)
	return c.finishJSONResponse(http.StatusOK)
}

// respondCounterValue responds with a counter's value.
func (c *httpCall) respondCounterValue(value string) error {
	c.beginJSONResponse("value")
	c.responseBody = appendCounterValue(c.responseBody, value)
	return c.finishJSONResponse(http.StatusOK)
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
func (c *httpCall) finishJSONResponse(status int) error {
	c.responseBody = append(c.appendVersionVector(c.responseBody), '}')
	c.send(status, contentJSON)
	return nil
}

// appendVersionVector appends the JSON member "version_vector".
func (c *httpCall) appendVersionVector(b []byte) []byte {
	return append(append(append(b, `,"version_vector":"`...), c.responseVector.headerValue...), '"')
}

// respondNoContent responds with 204 to a write that has "Prefer: return=minimal".
func (c *httpCall) respondNoContent() error {
	c.setHeaders(http.StatusNoContent, "")
	c.req.Response.Header.Set("Preference-Applied", "return=minimal")
	return nil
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
	encoder := json.NewEncoder(out)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(v); err != nil {
		return err
	}
	c.responseBody = out.Bytes()
	c.send(http.StatusOK, contentJSON)
	return nil
}
