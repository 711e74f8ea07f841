package audit

import (
	"encoding/json"
	"net/http"
	"slices"

	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

// atomicRequest is a request with several operations, one per NDJSON line: an atomic batch of writes, or an atomic read
// of several records. Each operation is also checked on its own.
type atomicRequest struct {
	request    *operation // the entire request, for quoting in violations
	operations []*operation
	receiptTag string // a unique tag that the batch adds; its presence shows that the batch was applied
}

// parseRecord converts a history record to operations: one for a plain request, and one per line for a batch or a
// multi-record read.
func parseRecord(r *history.Record, h *history.History) ([]*operation, error) {
	if r.BatchLines == nil {
		o, err := parseOperation(r, h)
		return []*operation{o}, err
	}
	parts, err := r.SplitBatch()
	if err != nil {
		return nil, err
	}
	t := &atomicRequest{request: &operation{Record: r}}
	for i := range parts {
		o, err := parseOperation(&parts[i], h)
		if err != nil {
			return nil, err
		}
		if o.parentRequest = t; o.Kind == workload.AddTag && o.Key == r.Key {
			t.receiptTag = o.requestBody.Tag
		}
		t.operations = append(t.operations, o)
	}
	if r.Kind == workload.Read { // skip handles: a multi-record read returns the region's local copy, so it is not linearizable
		return slices.DeleteFunc(slices.Clone(t.operations), func(o *operation) bool { return o.Class == workload.Handle }), nil
	}
	t.normalizeHandleResponses()
	return t.operations, nil
}

// normalizeHandleResponses gives each handle operation in a batch the response that it would get as a separate request.
// In a refused batch, only the operation that caused the refusal gets a response.
func (t *atomicRequest) normalizeHandleResponses() {
	var refusal struct {
		Line int
		responseBody
	}
	if t.request.Status == http.StatusConflict || t.request.Status == http.StatusNotFound {
		_ = json.Unmarshal(t.request.Response, &refusal) // if the body names no failed batch line, Line stays 0 and matches no operation
	}
	for i, o := range t.operations {
		switch {
		case o.Class != workload.Handle:
		case o.succeeded() && o.Kind == workload.ClaimHandle:
			o.Status, o.responseBody.Claimant = http.StatusCreated, &o.requestBody.Claimant
		case o.succeeded():
			o.responseBody.Claimant = nil
		case o.Outcome == measure.Refused && refusal.Line == i+1:
			o.Outcome, o.responseBody = measure.OK, refusal.responseBody
		}
	}
}

// isInBatch reports whether the operation is one of the writes of an atomic batch.
func (o *operation) isInBatch() bool { return o.parentRequest != nil && !o.isRead() }

// firstHandleOperation returns the batch's first claim or release of a handle (unique name), or nil.
func (t *atomicRequest) firstHandleOperation() *operation {
	if i := slices.IndexFunc(t.operations, func(o *operation) bool { return o.Class == workload.Handle }); i >= 0 {
		return t.operations[i]
	}
	return nil
}

// atomicRequests returns the atomic batches or atomic reads, as selected by kind, in the order in which they were sent.
func (j *checker) atomicRequests(kind workload.OpKind) (all []*atomicRequest) {
	seen := map[*atomicRequest]bool{}
	for _, o := range j.ops {
		if o.parentRequest != nil && o.parentRequest.request.Kind == kind && !seen[o.parentRequest] {
			all, seen[o.parentRequest] = append(all, o.parentRequest), true
		}
	}
	return all
}
