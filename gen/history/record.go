package history

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"strconv"

	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

// CompletedOp is a completed operation, as passed to Writer.Record.
type CompletedOp struct {
	measure.Sample
	Session int
	Target  string // name of the endpoint that received the request
	Body    []byte // response body
}

// Record is one line of a history: an operation's request, timing and response.
type Record struct {
	Index       uint64               `json:"i"`
	Session     int                  `json:"session"`
	Target      string               `json:"at"` // name of the endpoint that received the request
	Class       workload.DataClass   `json:"class"`
	Key         string               `json:"key"`
	Kind        workload.OpKind      `json:"op"`
	RequestBody json.RawMessage      `json:"arg,omitempty"`     // request body; for a handle release, the claimant as JSON
	BatchLines  []workload.BatchLine `json:"lines,omitempty"`   // the individual operations of an atomic batch or a multi-record read; see SplitBatch
	DeletedText string               `json:"taken,omitempty"`   // words that a text edit deleted
	MinVector   string               `json:"min,omitempty"`     // X-Min-Version-Vector header
	AckLevel    string               `json:"ack,omitempty"`     // X-Ack header; empty for the region's default
	Expires     string               `json:"expires,omitempty"` // X-Expires header
	IfMatch     bool                 `json:"if_match,omitempty"`

	StartNanos      int64           `json:"start"` // send time, in ns from the start of the run
	EndNanos        int64           `json:"end"`
	Outcome         measure.Outcome `json:"outcome"`
	ServedBy        string          `json:"by,omitempty"` // region that served the request
	Status          int             `json:"status,omitempty"`
	RetriedByRouter bool            `json:"repeated,omitempty"` // whether a router had already tried another region
	Response        json.RawMessage `json:"answer,omitempty"`   // response body, with the value and the version vector
	Error           string          `json:"error,omitempty"`    // transport error, if there was no response
}

// appendOpJSON appends a completed operation to the buffer b, as one JSON line. It is on the hot path of a recorded run,
// so it copies JSON bodies without re-encoding them.
func appendOpJSON(b []byte, c *CompletedOp, start, end int64) []byte {
	b = strconv.AppendUint(append(b, `{"i":`...), c.Op.Index, 10)
	b = strconv.AppendInt(append(b, `,"session":`...), int64(c.Session), 10)
	b = appendJSONString(append(b, `,"at":`...), c.Target)
	b = appendJSONString(append(b, `,"class":`...), c.Op.Class.String())
	b = appendJSONString(append(b, `,"key":`...), c.Op.Key)
	b = appendJSONString(append(b, `,"op":`...), c.Op.Kind.String())
	switch {
	case c.Op.BatchLines != nil:
		lines := bytes.ReplaceAll(bytes.TrimSpace(c.Op.Request.Body), []byte{'\n'}, []byte{','})
		b = append(append(append(b, `,"lines":[`...), lines...), ']')
	case len(c.Op.Request.Body) > 0:
		b = append(append(b, `,"arg":`...), c.Op.Request.Body...)
	case c.Op.Kind == workload.ReleaseHandle: // releasing a handle sends no request body, so record the claimant instead
		b = append(appendJSONString(append(b, `,"arg":{"claimant":`...), c.Op.Claimant), '}')
	}
	if c.Op.DeletedText != "" {
		b = appendJSONString(append(b, `,"taken":`...), c.Op.DeletedText)
	}
	b = appendHeaders(b, &c.Op)
	b = strconv.AppendInt(append(b, `,"start":`...), start, 10)
	b = strconv.AppendInt(append(b, `,"end":`...), end, 10)
	b = appendJSONString(append(b, `,"outcome":`...), measure.OutcomeOf(c.Op.Kind, c.Response.Status, c.Err).String())
	return append(appendResponse(b, c), '}', '\n')
}

func appendHeaders(b []byte, op *workload.Op) []byte {
	if min := op.Request.MinVector; min != "" {
		b = appendJSONString(append(b, `,"min":`...), min)
	}
	if ack := op.Request.Ack; ack != "" && op.Kind != workload.Read {
		b = appendJSONString(append(b, `,"ack":`...), ack)
	}
	if end := op.Request.Expires; end != "" {
		b = appendJSONString(append(b, `,"expires":`...), end)
	}
	if op.Request.IfMatch {
		b = append(b, `,"if_match":true`...)
	}
	return b
}

func appendResponse(b []byte, c *CompletedOp) []byte {
	if c.Err != nil {
		return appendJSONString(append(b, `,"error":`...), c.Err.Error())
	}
	b = appendJSONString(append(b, `,"by":`...), c.Response.ServedBy)
	b = strconv.AppendInt(append(b, `,"status":`...), int64(c.Response.Status), 10)
	if c.Response.RetriedByRouter {
		b = append(b, `,"repeated":true`...)
	}
	body := bytes.TrimSpace(c.Body)
	switch {
	case len(body) == 0:
		return b
	case json.Valid(body) && bytes.IndexByte(body, '\n') < 0:
		return append(append(b, `,"answer":`...), body...)
	default: // not single-line JSON, such as a proxy's error page
		return appendJSONString(append(b, `,"answer":`...), string(body))
	}
}

func appendJSONString(b []byte, s string) []byte {
	b, _ = jsontext.AppendQuote(b, s) // the only error is invalid UTF-8, and AppendQuote substitutes such bytes
	return b
}

// SplitBatch expands an atomic batch or a multi-record read into one Record per contained operation, as if each had been
// sent alone. The operations of a batch share the batch's outcome and response. Any other Record is returned as the
// only element.
func (r *Record) SplitBatch() ([]Record, error) {
	if r.BatchLines == nil {
		return []Record{*r}, nil
	}
	responses, err := r.multiReadResponses()
	if err != nil {
		return nil, err
	}
	parts := make([]Record, len(r.BatchLines))
	for i, l := range r.BatchLines {
		p := &parts[i]
		*p = *r
		p.BatchLines, p.Key, p.IfMatch = nil, l.Key, l.IfMatch != ""
		if p.Class, p.Kind, p.RequestBody, err = l.AsSingleOp(); err != nil {
			return nil, fmt.Errorf("its line %d: %w", i+1, err)
		}
		if responses != nil {
			p.setReadResponse(responses[i])
		}
	}
	return parts, nil
}

// multiReadResponses returns the per-record responses of a successful multi-record read, and nil for any other operation.
func (r *Record) multiReadResponses() ([]json.RawMessage, error) {
	if r.Kind != workload.Read || r.Outcome != measure.OK {
		return nil, nil
	}
	var response struct{ Lines []json.RawMessage }
	if json.Unmarshal(r.Response, &response) != nil || len(response.Lines) != len(r.BatchLines) {
		return nil, fmt.Errorf("its response does not have %d lines: %.200s", len(r.BatchLines), r.Response)
	}
	return response.Lines, nil
}

// setReadResponse sets the response, status and outcome of r from one line of a multi-record read.
func (r *Record) setReadResponse(line json.RawMessage) {
	said := struct{ Status int }{r.Status}
	_ = json.Unmarshal(line, &said) // the checker reports a malformed line later
	r.Response, r.Status, r.Outcome = line, said.Status, measure.OutcomeOf(r.Kind, said.Status, nil)
}
