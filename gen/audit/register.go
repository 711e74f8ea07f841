package audit

import (
	"encoding/json"
	"fmt"
	"slices"
)

func indexProfilePut(all *writeIndex, o *operation) {
	all.historyFor(o, "").append(&valueWrite{operation: o, setsValue: true, value: string(o.RequestBody)})
}

func observedProfile(a *responseBody) (map[string]observedValue, error) {
	return map[string]observedValue{"": {present: len(a.Value) > 0, value: string(a.Value)}}, nil
}

func indexPrefsPatch(all *writeIndex, o *operation) {
	for field, value := range jsonObjectFields(o.RequestBody) {
		all.historyFor(o, field).append(&valueWrite{operation: o, setsValue: string(value) != "null", value: string(value)})
	}
}

// removesField reports whether patch o removes its field. The workload patches one field at a time.
func removesField(o *operation) bool {
	for _, value := range jsonObjectFields(o.RequestBody) {
		return string(value) == "null"
	}
	return false
}

func observedFields(a *responseBody) (map[string]observedValue, error) {
	views := map[string]observedValue{}
	for field, value := range jsonObjectFields(a.Value) {
		views[field] = observedValue{present: true, value: string(value)}
	}
	return views, nil
}

// jsonObjectFields returns the members of a JSON object, or nil for any other value.
func jsonObjectFields(object json.RawMessage) map[string]json.RawMessage {
	var m map[string]json.RawMessage
	_ = json.Unmarshal(object, &m)
	return m
}

// checkRegister checks the observed value, or absence, of a last-writer-wins register. No write that the response's
// version vector covers may have overwritten it. Either of two concurrent writes may win, because the checker does not
// know their timestamps.
func (c *valueHistory) checkRegister(v observedValue) *mismatch {
	var wrong *mismatch
	for _, w := range slices.Backward(c.writes) { // the matching write is usually a recent one
		if w.setsValue != v.present || v.present && w.value != v.value || !w.setsValue && !c.removalMayHaveEffect(w) {
			continue
		}
		f := c.checkWriteMayBeVisible(w, v)
		if f == nil {
			return nil
		}
		if wrong == nil || wrong.showsUnsentWrite {
			wrong = f
		}
	}
	switch {
	case v.present && wrong == nil:
		return &mismatch{text: fmt.Sprintf("shows %s, which nobody wrote", v.value)}
	case v.present:
		return wrong
	}
	return c.checkAbsenceAllowed(v, wrong)
}

// checkWriteMayBeVisible returns nil if the response may show the result of the write w: the write had been sent, and no
// write that the response must reflect has overwritten it.
func (c *valueHistory) checkWriteMayBeVisible(w *valueWrite, v observedValue) *mismatch {
	if w.StartNanos >= v.writesSentBefore {
		return &mismatch{showsUnsentWrite: true, text: fmt.Sprintf("shows %s before that was sent", w.describeValue()), relatedOps: []*operation{w.operation}}
	}
	if w.outcomeUnknown() {
		return nil
	}
	replacing := (*valueWrite).isSet // a removal is superseded only by a write that sets a value
	if w.setsValue {
		replacing = anyWrite
	}
	for origin := range c.ackedWritesByLog {
		if later := c.lastCoveredWrite(origin, v.vector, replacing); later != nil && later.mustHaveSeen(w) {
			return &mismatch{
				text:       fmt.Sprintf("shows %s, though the %s that it claims to have seen had replaced that", w.describeValue(), later.Kind),
				relatedOps: []*operation{w.operation, later.operation},
			}
		}
	}
	return nil
}

func (w *valueWrite) describeValue() string {
	if w.setsValue {
		return w.value
	}
	return "nothing"
}

// checkAbsenceAllowed checks a value that a response omits although no removal explains that. The omission is correct
// only if the response covers no write of the value. Otherwise it returns removalMismatch, or a new mismatch if that is
// nil.
func (c *valueHistory) checkAbsenceAllowed(v observedValue, removalMismatch *mismatch) *mismatch {
	for origin := range c.ackedWritesByLog {
		if w := c.lastCoveredWrite(origin, v.vector, (*valueWrite).isSet); w != nil {
			if removalMismatch != nil {
				return removalMismatch
			}
			return &mismatch{text: "does not show what it claims to have seen: the write is lost", relatedOps: []*operation{w.operation}}
		}
	}
	return nil
}

// removalMayHaveEffect reports whether removal may have found a value to remove.
func (c *valueHistory) removalMayHaveEffect(removal *valueWrite) bool {
	for _, w := range c.writes {
		if !w.setsValue || w.StartNanos >= removal.EndNanos && !removal.outcomeUnknown() {
			continue
		}
		if w.outcomeUnknown() || removal.outcomeUnknown() || removal.mayHaveSeen(w) {
			return true
		}
	}
	return false
}
