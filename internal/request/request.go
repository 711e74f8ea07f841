// Package request builds HTTP requests for regions and routers, and parses their responses.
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
	Path   string // the escaped path, including the query
	Body   []byte

	MinFormat format.Version // the oldest format version that supports the path and the body; 0 if every version does

	// Decode, if set, replaces json.Unmarshal for the body of a successful response.
	Decode func(body []byte, into *Response) error

	// The following fields are sent as headers unless they are zero.

	Ack                   string // X-Ack: which regions must have stored a write: local, peer or all
	MinVector             string // X-Min-Version-Vector: the oldest state that the response may reflect
	IdempotencyKey        string // Idempotency-Key: a region applies only the first write with this key
	Region                string // X-Only-Region: the only region that may perform the write
	WaitSeconds           int    // Prefer: wait: how many seconds the region may wait for Ack or MinVector
	NoVectorWait          bool   // Prefer: vector-wait=0: the region does not wait for MinVector
	PreferMinimalResponse bool   // Prefer: return=minimal: the response to a write may omit the body
	Expires               string // X-Expires: the record's expiry in RFC 3339 format, a duration, or "never"
	IfMatch               bool   // If-Match: *: the write is refused unless the record exists
	IfMatchETag           string // If-Match with this entity tag, given without quotes; it overrides IfMatch
	IfNoneMatch           string // If-None-Match: "*", or an entity tag without quotes

	TraceParent, TraceState string // traceparent and tracestate of W3C Trace Context
}

// IsRead reports whether the request changes nothing.
func (r Request) IsRead() bool {
	return r.Method == http.MethodGet || r.Path == multiReadPath || r.Path == ErasurePreviewPath
}

func recordPath(class, key string) string { return "/" + class + "/" + url.PathEscape(key) }

// singleFieldJSONObject returns a JSON object whose only member is the given name and string.
func singleFieldJSONObject(name, text string) []byte {
	quoted, _ := json.Marshal(text) // strings always encode
	return []byte(`{"` + name + `":` + string(quoted) + `}`)
}

// Read returns a request that reads one record.
func Read(class, key string) Request {
	return Request{Method: http.MethodGet, Path: recordPath(class, key)}
}

// Delete returns a request that deletes one record. To free a handle, use Release.
func Delete(class, key string) Request {
	return Request{Method: http.MethodDelete, Path: recordPath(class, key)}
}

// Expire returns a request that changes only the expiry of a record, to the value that the caller sets in Expires.
func Expire(class, key string) Request {
	return Request{Method: http.MethodPost, Path: recordPath(class, key) + "/expire", MinFormat: format.Conditional}
}

// Batch returns a request for many independent writes, one JSON object per line.
func Batch(lines []byte) Request {
	return Request{Method: http.MethodPost, Path: batchPath, Body: lines}
}

// AtomicBatch returns a request for a batch whose writes all commit or all fail. The writes may claim and release unique
// names.
func AtomicBatch(lines []byte) Request {
	return Request{Method: http.MethodPost, Path: atomicBatchPath, Body: lines, MinFormat: format.Atomic}
}

const (
	batchPath       = "/batch"
	atomicBatchPath = batchPath + "?atomic=true"
)
