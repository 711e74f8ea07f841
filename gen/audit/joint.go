package audit

import (
	"encoding/json"
	"net/http"
	"slices"

	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

// joint is a request of several lines: an atomic batch, or a read of several records at one moment. Each line is an operation too,
// and is judged as any other.
type joint struct {
	whole   *operation // with the lines in its record, as a proof
	lines   []*operation
	receipt string // the tag that a batch adds under its own key, and no other batch does
}

// understandAll reads a record as one operation for each of its lines.
func understandAll(r *history.Record, h *history.History) ([]*operation, error) {
	if r.Lines == nil {
		o, err := understandOne(r, h)
		return []*operation{o}, err
	}
	parts, err := r.Split()
	if err != nil {
		return nil, err
	}
	t := &joint{whole: &operation{Record: r}}
	for i := range parts {
		o, err := understandOne(&parts[i], h)
		if err != nil {
			return nil, err
		}
		if o.of = t; o.Kind == workload.Add && o.Key == r.Key {
			t.receipt = o.arg.Tag
		}
		t.lines = append(t.lines, o)
	}
	if r.Kind == workload.Read { // it shows handles by the local copy
		return slices.DeleteFunc(slices.Clone(t.lines), func(o *operation) bool { return o.Class == workload.Handle }), nil
	}
	t.answerNames()
	return t.lines, nil
}

// answerNames gives the lines of names the answers that plain claims and releases get. Of a refused batch only the line that was
// reported has one.
func (t *joint) answerNames() {
	var refusal struct {
		Line int
		answer
	}
	if t.whole.Status == http.StatusConflict || t.whole.Status == http.StatusNotFound {
		_ = json.Unmarshal(t.whole.Answer, &refusal) // without a line it says nothing of names
	}
	for i, o := range t.lines {
		switch {
		case o.Class != workload.Handle:
		case o.ok() && o.Kind == workload.Claim:
			o.Status, o.got.Claimant = http.StatusCreated, &o.arg.Claimant
		case o.ok():
			o.got.Claimant = nil
		case o.Outcome == measure.Refused && refusal.Line == i+1:
			o.Outcome, o.got = measure.OK, refusal.answer
		}
	}
}

// batched reports whether the operation is a line of a batch.
func (o *operation) batched() bool { return o.of != nil && !o.read() }

// name returns a line of the batch that claims or releases a name; nil if it has none.
func (t *joint) name() *operation {
	if i := slices.IndexFunc(t.lines, func(o *operation) bool { return o.Class == workload.Handle }); i >= 0 {
		return t.lines[i]
	}
	return nil
}

// joints returns the batches, or the reads of several records, in the order in which they were sent.
func (j *judgement) joints(kind workload.Kind) (all []*joint) {
	seen := map[*joint]bool{}
	for _, o := range j.ops {
		if o.of != nil && o.of.whole.Kind == kind && !seen[o.of] {
			all, seen[o.of] = append(all, o.of), true
		}
	}
	return all
}
