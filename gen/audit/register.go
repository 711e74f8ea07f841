package audit

import (
	"encoding/json"
	"fmt"
)

func splitPut(all *cells, o *operation) {
	all.cellFor(o, "").append(&write{operation: o, sets: true, value: string(o.RequestBody)})
}

func profileViews(a *responseBody) (map[string]cellView, error) {
	return map[string]cellView{"": {set: len(a.Value) > 0, value: string(a.Value)}}, nil
}

func splitPatch(all *cells, o *operation) {
	for field, value := range fields(o.RequestBody) {
		all.cellFor(o, field).append(&write{operation: o, sets: string(value) != "null", value: string(value)})
	}
}

// removesField reports whether patch o removes its field. The workload patches one field at a time.
func removesField(o *operation) bool {
	for _, value := range fields(o.RequestBody) {
		return string(value) == "null"
	}
	return false
}

func fieldViews(a *responseBody) (map[string]cellView, error) {
	views := map[string]cellView{}
	for field, value := range fields(a.Value) {
		views[field] = cellView{set: true, value: string(value)}
	}
	return views, nil
}

// fields returns the members of a JSON object, or nil for any other value.
func fields(object json.RawMessage) map[string]json.RawMessage {
	var m map[string]json.RawMessage
	_ = json.Unmarshal(object, &m)
	return m
}

// checkRegister checks the observed value, or absence, of a last-writer-wins register. No write that the response's
// version vector covers may have overwritten it. Either of two concurrent writes may win, because the checker does not
// know their timestamps.
func (c *cell) checkRegister(v cellView) *mismatch {
	var wrong *mismatch
	for i := len(c.writes) - 1; i >= 0; i-- { // the matching write is usually a recent one
		w := c.writes[i]
		if w.sets != v.set || v.set && w.value != v.value || !w.sets && !c.mayHaveRemoved(w) {
			continue
		}
		f := c.checkVisible(w, v)
		if f == nil {
			return nil
		}
		if wrong == nil || wrong.premature {
			wrong = f
		}
	}
	switch {
	case v.set && wrong == nil:
		return &mismatch{text: fmt.Sprintf("shows %s, which nobody wrote", v.value)}
	case v.set:
		return wrong
	}
	return c.checkEmpty(v, wrong)
}

// checkWriteMayShow returns nil if the response may show the result of the write w: the write had been sent, and no
// write that the response must reflect has overwritten it.
func (c *cell) checkVisible(w *write, v cellView) *mismatch {
	if w.StartNanos >= v.sentBefore {
		return &mismatch{premature: true, text: fmt.Sprintf("shows %s before that was sent", w.describeValue()), ops: []*operation{w.operation}}
	}
	if w.outcomeUnknown() {
		return nil
	}
	replacing := (*write).isSet // only a later set overwrites a removal; after a second removal the value is still absent
	if w.sets {
		replacing = anyWrite
	}
	for origin := range c.logs {
		if later := c.latest(origin, v.vector, replacing); later != nil && later.mustHaveSeen(w) {
			return &mismatch{
				text: fmt.Sprintf("shows %s, though the %s that it claims to have seen had replaced that", w.describeValue(), later.Kind),
				ops:  []*operation{w.operation, later.operation},
			}
		}
	}
	return nil
}

func (w *write) describeValue() string {
	if w.sets {
		return w.value
	}
	return "nothing"
}

// checkAbsenceAllowed checks a register that a response shows as absent although no removal explains that. This is
// correct only if the response's version vector covers no write that set the register. The parameter wrong is the
// reason why a removal was ruled out, or nil.
func (c *cell) checkEmpty(v cellView, wrong *mismatch) *mismatch {
	for origin := range c.logs {
		if w := c.latest(origin, v.vector, (*write).isSet); w != nil {
			if wrong != nil {
				return wrong
			}
			return &mismatch{text: "does not show what it claims to have seen: the write is lost", ops: []*operation{w.operation}}
		}
	}
	return nil
}

// mayHaveRemoved reports whether removal may have found a value to remove.
func (c *cell) mayHaveRemoved(removal *write) bool {
	for _, w := range c.writes {
		if !w.sets || w.StartNanos >= removal.EndNanos && !removal.outcomeUnknown() {
			continue
		}
		if w.outcomeUnknown() || removal.outcomeUnknown() || removal.mayHaveSeen(w) {
			return true
		}
	}
	return false
}
