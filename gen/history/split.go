package history

import (
	"encoding/json"
	"fmt"

	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

// Split returns a record for each of the Lines, as if that had been sent alone; without Lines, the record itself. The lines of a batch
// share its outcome and its answer.
func (r *Record) Split() ([]Record, error) {
	if r.Lines == nil {
		return []Record{*r}, nil
	}
	answers, err := r.answers()
	if err != nil {
		return nil, err
	}
	parts := make([]Record, len(r.Lines))
	for i, l := range r.Lines {
		p := &parts[i]
		*p = *r
		p.Lines, p.Key, p.IfMatch = nil, l.Key, l.IfMatch != ""
		if p.Class, p.Kind, p.Arg, err = l.Single(); err != nil {
			return nil, fmt.Errorf("its line %d: %w", i+1, err)
		}
		if answers != nil {
			p.read(answers[i])
		}
	}
	return parts, nil
}

// answers returns the answer to each line of a read; nil if there are none.
func (r *Record) answers() ([]json.RawMessage, error) {
	if r.Kind != workload.Read || r.Outcome != measure.OK {
		return nil, nil
	}
	var answer struct{ Lines []json.RawMessage }
	if json.Unmarshal(r.Answer, &answer) != nil || len(answer.Lines) != len(r.Lines) {
		return nil, fmt.Errorf("its answer does not have %d lines: %.200s", len(r.Lines), r.Answer)
	}
	return answer.Lines, nil
}

// read takes the answer to a line of a read.
func (r *Record) read(line json.RawMessage) {
	said := struct{ Status int }{r.Status}
	_ = json.Unmarshal(line, &said) // the judge reads it again
	r.Answer, r.Status, r.Outcome = line, said.Status, measure.OutcomeOf(r.Kind, said.Status, nil)
}
