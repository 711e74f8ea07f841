package workload

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/internal/request"
)

// BatchLine is one JSON line in the body of a multi-record request. In an atomic batch it describes a write, and Op is set.
// In POST /read it names a record to read, and Class is set.
type BatchLine struct {
	Op          string          `json:"op,omitempty"`
	Class       string          `json:"class,omitempty"`
	Key         string          `json:"key"`
	IncrementBy int64           `json:"by,omitempty"`
	Tag         string          `json:"tag,omitempty"`
	Value       json.RawMessage `json:"value,omitempty"`
	InsertText  string          `json:"insert,omitempty"`
	Claimant    string          `json:"claimant,omitempty"`
	IfMatch     string          `json:"if_match,omitempty"`
}

// AsSingleOp returns the data class, kind and request body of the standalone operation that is equivalent to this batch
// line.
func (l BatchLine) AsSingleOp() (class DataClass, kind OpKind, arg []byte, err error) {
	if l.Op == "" {
		err = class.UnmarshalText([]byte(l.Class))
		return class, Read, nil, err
	}
	name, verb, _ := strings.Cut(l.Op, ".")
	if err := class.UnmarshalText([]byte(name)); err != nil {
		return class, kind, nil, err
	}
	if class == Handle {
		verb = map[string]string{"put": "claim", "delete": "release"}[verb]
	}
	if err := kind.UnmarshalText([]byte(verb)); err != nil || l.Value != nil {
		return class, kind, l.Value, err
	}
	arg, err = json.Marshal(l)
	return class, kind, arg, err
}

// UsesHandle reports whether the batch line claims or releases a handle (unique name).
func (l BatchLine) UsesHandle() bool { return l.Claimant != "" }

func jsonString(text string) json.RawMessage { return strconv.AppendQuote(nil, text) }

// newMultiRecordOp returns an operation that sends the given batch lines in one request. Depending on kind, it is an atomic
// batch or a multi-record read.
func newMultiRecordOp(kind OpKind, c RecordGroupKey, lines []BatchLine) Op {
	var body bytes.Buffer
	for _, l := range lines {
		_ = json.NewEncoder(&body).Encode(l) // cannot fail: l.Value is valid JSON
	}
	op := Op{Class: Tags, Kind: kind, Key: string(c), BatchLines: lines, Request: request.AtomicBatch(body.Bytes())}
	if kind == Read {
		op.Request = request.ReadMany(body.Bytes())
	}
	return op
}

// CombineResponseLines converts an NDJSON response into one JSON object. For a batch it returns the last line, whose
// version vector covers all the writes. For a read it returns all lines in the array "lines".
func CombineResponseLines(kind OpKind, status int, body []byte) (int, []byte) {
	switch {
	case kind == Read && status == http.StatusNotFound: // an older server without POST /read responds 404; count that as unavailable
		return http.StatusServiceUnavailable, body
	case status != http.StatusOK:
		return status, body
	}
	lines := bytes.Split(bytes.TrimSpace(body), []byte{'\n'})
	if kind == Batch {
		return status, lines[len(lines)-1]
	}
	var first request.Response
	_ = json.Unmarshal(lines[0], &first) // the checker reports a malformed line later
	return status, fmt.Appendf(nil, `{"lines":[%s],"version_vector":%q}`, bytes.Join(lines, []byte{','}), first.Vector)
}
