package history

import (
	"encoding/json"
	"fmt"

	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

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
