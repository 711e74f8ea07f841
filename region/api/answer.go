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

// Content types of answers.
const (
	plainJSON   = "application/json"
	problemJSON = "application/problem+json"
	lineJSON    = "application/x-ndjson"
	eventStream = "text/event-stream"
	binary      = "application/octet-stream"
)

func appendString(b []byte, s string) []byte {
	b, _ = jsontext.AppendQuote(b, s) // the error is invalid UTF-8, which it replaces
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

// appendFields appends an object. The values of fields are JSON.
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

// open begins an answer with its name: {"key":"…","member":
func (c *call) open(name, member string) {
	c.out = append(append(append(c.out[:0], `{"`...), name...), `":`...)
	c.out = appendString(c.out, c.key)
	c.out = append(append(append(c.out, `,"`...), member...), `":`...)
}

// value answers with a key's value, which is JSON.
func (c *call) value(text string) error {
	c.open("key", "value")
	c.out = append(c.out, text...)
	return c.finish(http.StatusOK)
}

// count answers with a counter's value.
func (c *call) count(value string) error {
	c.open("key", "value")
	c.out = appendCount(c.out, value)
	return c.finish(http.StatusOK)
}

// maxSafe is 2^53-1, the greatest integer up to which JavaScript reads each one right.
const maxSafe = "9007199254740991"

// appendCount appends a counter's value and, if that is beyond maxSafe, the member exact, which has it
// as a string.
func appendCount(b []byte, value string) []byte {
	b = append(b, value...)
	digits := strings.TrimPrefix(value, "-")
	if len(digits) < len(maxSafe) || len(digits) == len(maxSafe) && digits <= maxSafe {
		return b
	}
	return append(append(append(b, `,"exact":"`...), value...), '"')
}

// finish ends an answer that was opened and sends it.
func (c *call) finish(status int) error {
	c.out = append(c.appendVersion(c.out), '}')
	c.send(status, plainJSON)
	return nil
}

// appendVersion appends the member version_vector.
func (c *call) appendVersion(b []byte) []byte {
	return append(append(append(b, `,"version_vector":"`...), c.version.value...), '"')
}

// done answers a write without a body, as the client prefers.
func (c *call) done() error {
	c.head(http.StatusNoContent, "")
	c.req.Response.Header.Set("Preference-Applied", "return=minimal")
	return nil
}

// spelled is a vector as a header's value.
type spelled struct {
	vector crdt.Vector
	value  string
}

// at says which vector the answer shows. Most answers show the same one as the
// answer before, as a commit or a merge moves it and not each write.
func (c *call) at(v crdt.Vector) {
	last := c.api.spelled.Load()
	if last == nil || !maps.Equal(last.vector, v) {
		last = &spelled{v, c.api.Positions.Shorten(v).String()}
		c.api.spelled.Store(last)
	}
	c.version = last
}

// head sets the status and the headers that most answers have.
func (c *call) head(status int, contentType string) {
	c.req.SetStatusCode(status)
	c.req.SetContentType(contentType)
	if c.version != nil {
		c.req.Response.Header.Set("X-Version-Vector", c.version.value)
	}
}

// send sends c.out.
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
	c.req.Response.SetBodyRaw(c.out) // the connection would keep the memory of a copy
	c.out = nil
}

// encode sends v as JSON, without escapes of < and >. It is too slow for reads and writes of
// state.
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
