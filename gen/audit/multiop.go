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
type multiOp struct {
	request *operation // the entire request, for quoting in violations
	lines   []*operation
	receipt string // a unique tag that the batch adds; its presence shows that the batch was applied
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
	t := &multiOp{request: &operation{Record: r}}
	for i := range parts {
		o, err := parseOperation(&parts[i], h)
		if err != nil {
			return nil, err
		}
		if o.parent = t; o.Kind == workload.AddTag && o.Key == r.Key {
			t.receipt = o.arg.Tag
		}
		t.lines = append(t.lines, o)
	}
	if r.Kind == workload.Read { // skip handles: a multi-record read returns the region's local copy, so it is not linearizable
		return slices.DeleteFunc(slices.Clone(t.lines), func(o *operation) bool { return o.Class == workload.Handle }), nil
	}
	t.normalizeHandleLines()
	return t.lines, nil
}

// normalizeHandleResponses gives the batch's claims and releases of handles (unique names) the responses that they
// would get as separate requests. In a refused batch, only the operation that caused the refusal gets a response.
func (t *multiOp) normalizeHandleLines() {
	var refusal struct {
		Line int
		responseBody
	}
	if t.request.Status == http.StatusConflict || t.request.Status == http.StatusNotFound {
		_ = json.Unmarshal(t.request.Response, &refusal) // if the body names no failed batch line, Line stays 0 and matches no operation
	}
	for i, o := range t.lines {
		switch {
		case o.Class != workload.Handle:
		case o.ok() && o.Kind == workload.ClaimHandle:
			o.Status, o.body.Claimant = http.StatusCreated, &o.arg.Claimant
		case o.ok():
			o.body.Claimant = nil
		case o.Outcome == measure.Refused && refusal.Line == i+1:
			o.Outcome, o.body = measure.OK, refusal.responseBody
		}
	}
}

// isInBatch reports whether the operation is one of the writes of an atomic batch.
func (o *operation) batched() bool { return o.parent != nil && !o.isRead() }

// firstHandleOperation returns the batch's first claim or release of a handle (unique name), or nil.
func (t *multiOp) firstHandleLine() *operation {
	if i := slices.IndexFunc(t.lines, func(o *operation) bool { return o.Class == workload.Handle }); i >= 0 {
		return t.lines[i]
	}
	return nil
}

// multiOps returns the atomic batches or atomic reads, as selected by kind, in the order in which they were sent.
func (j *checker) multiOps(kind workload.OpKind) (all []*multiOp) {
	seen := map[*multiOp]bool{}
	for _, o := range j.ops {
		if o.parent != nil && o.parent.request.Kind == kind && !seen[o.parent] {
			all, seen[o.parent] = append(all, o.parent), true
		}
	}
	return all
}
