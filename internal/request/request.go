// Package request makes requests to regions and routers, and reads their answers.
package request

import (
	"encoding/json"
	"net/http"
	"net/url"

	"github.com/pangea-db/pangea/internal/format"
)

// Request is one operation on one key, or a batch of them.
type Request struct {
	Method string
	Path   string // escaped, and with its query
	Body   []byte

	LineFormat format.Version // the oldest format that has all lines of a batch; 0 if every one does

	// What follows is sent as a header unless it is zero.

	Ack       string // X-Ack: who must have stored a write: local, peer or all
	MinVector string // X-Min-Version-Vector: what the answer must show at least
	Once      string // Idempotency-Key: a repeat in the same region has no effect
	Region    string // X-Only-Region: any other region refuses the write
	Wait      int    // Prefer: wait: the seconds that both may take
	Minimal   bool   // Prefer: return=minimal: the answer to a write need not have a body
	Expires   string // X-Expires: when the record ends, in RFC 3339, or never
	IfMatch   bool   // If-Match: *: the write is refused unless the record exists

	TraceParent, TraceState string // traceparent and tracestate of W3C Trace Context
}

// Reads reports whether the request changes nothing.
func (r Request) Reads() bool {
	return r.Method == http.MethodGet || r.Path == readPath || r.Path == PreviewPath
}

func path(class, key string) string { return "/" + class + "/" + url.PathEscape(key) }

// member is an object with one text.
func member(name, text string) []byte {
	quoted, _ := json.Marshal(text) // no text fails
	return []byte(`{"` + name + `":` + string(quoted) + `}`)
}

// Read reads what is stored under a key of a class.
func Read(class, key string) Request { return Request{Method: http.MethodGet, Path: path(class, key)} }

// Delete deletes what is stored under a key of a class. Handles have Release.
func Delete(class, key string) Request {
	return Request{Method: http.MethodDelete, Path: path(class, key)}
}

// Batch makes many writes: a line of JSON each.
func Batch(lines []byte) Request {
	return Request{Method: http.MethodPost, Path: batchPath, Body: lines}
}

// Atomic is Batch for all lines or none. It may have lines of handles.
func Atomic(lines []byte) Request {
	return Request{Method: http.MethodPost, Path: atomicPath, Body: lines, LineFormat: format.Atomic}
}

const (
	batchPath  = "/batch"
	atomicPath = batchPath + "?atomic=true"
)
