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
	plainJSON   = "application/json"
	problemJSON = "application/problem+json"
	lineJSON    = "application/x-ndjson"
	eventStream = "text/event-stream"
	binary      = "application/octet-stream"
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
func (c *call) open(name, member string) {
	c.out = append(append(append(c.out[:0], `{"`...), name...), `":`...)
	c.out = appendString(c.out, c.key)
	c.out = append(append(append(c.out, `,"`...), member...), `":`...)
}

// respondValue responds with the key and its value. text must be JSON.
func (c *call) value(text string) error {
	c.open("key", "value")
	c.out = append(c.out, text...)
	return c.finish(http.StatusOK)
}

// respondCount responds with a counter's value.
func (c *call) count(value string) error {
	c.open("key", "value")
	c.out = appendCount(c.out, value)
	return c.finish(http.StatusOK)
}

// maxSafeInteger is 2^53-1, JavaScript's Number.MAX_SAFE_INTEGER.
const maxSafe = "9007199254740991"

// appendCount appends a counter's value. Beyond maxSafeInteger it adds the member "exact", with the value as a string.
func appendCount(b []byte, value string) []byte {
	b = append(b, value...)
	digits := strings.TrimPrefix(value, "-")
	if len(digits) < len(maxSafe) || len(digits) == len(maxSafe) && digits <= maxSafe {
		return b
	}
	return append(append(append(b, `,"exact":"`...), value...), '"')
}

// finishObject appends the version vector to the JSON object in c.out, closes the object, and sends it.
func (c *call) finish(status int) error {
	c.out = append(c.appendVersion(c.out), '}')
	c.send(status, plainJSON)
	return nil
}

// appendVersion appends the JSON member "version_vector".
func (c *call) appendVersion(b []byte) []byte {
	return append(append(append(b, `,"version_vector":"`...), c.version.value...), '"')
}

// respondMinimal responds with 204 to a write that has "Prefer: return=minimal".
func (c *call) done() error {
	c.head(http.StatusNoContent, "")
	c.req.Response.Header.Set("Preference-Applied", "return=minimal")
	return nil
}

// encodedVector is a version vector together with its encoding as a header value.
type spelled struct {
	vector crdt.Vector
	value  string
}

// setVersion sets the version vector of the response. The last encoding is cached, because the vector changes only once
// per commit and most responses share it.
func (c *call) at(v crdt.Vector) {
	last := c.api.spelled.Load()
	if last == nil || !maps.Equal(last.vector, v) {
		last = &spelled{v, c.api.Positions.Shorten(v).String()}
		c.api.spelled.Store(last)
	}
	c.version = last
}

// setHeaders sets the status, Content-Type and X-Version-Vector of the response.
func (c *call) head(status int, contentType string) {
	c.req.SetStatusCode(status)
	c.req.SetContentType(contentType)
	if c.version != nil {
		c.req.Response.Header.Set("X-Version-Vector", c.version.value)
	}
}

// send sends c.out as the response body.
func (c *call) send(status int, contentType string) {
	c.head(status, contentType)
	if len(c.out) == 0 || c.out[len(c.out)-1] == '}' {
		c.out = append(c.out, '\n')
	}
	if len(c.out) <= copiedAnswer {
		c.req.SetBody(c.out)
		return
	}
	if httpserver.HoldAnswer(c.req, len(c.out)) != nil {
		c.fail(c.noRoomToAnswer())
		return
	}
	c.req.Response.SetBodyRaw(c.out) // SetBody would copy into a buffer that the connection retains.
	c.out = nil
}

// respondJSON responds with v as JSON, without HTML escaping. It uses reflection, which is too slow for reads and
// writes of records.
func (c *call) encode(v any) error {
	out := bytes.NewBuffer(c.out[:0])
	encoder := json.NewEncoder(out)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(v); err != nil {
		return err
	}
	c.out = out.Bytes()
	c.send(http.StatusOK, plainJSON)
	return nil
}
