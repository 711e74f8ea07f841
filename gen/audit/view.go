package audit

import (
	"fmt"

	"github.com/pangea-db/pangea/crdt"
)

// observation describes which writes a read must reflect and which it may reflect. Times are nanoseconds since the
// history began.
type observation struct {
	vector             crdt.Vector // the log entries that the read must reflect
	writesSentBefore   int64       // the read cannot reflect a write that was sent at or after this time
	readStart, readEnd int64       // the interval in which the state was read
}

// mustInclude reports whether the observed state must include write o.
func (s observation) mustInclude(o *operation) bool {
	return o.isCertainlyInLog() && s.vector.Covers(o.responseVector)
}

// observedValue is what one response shows of a counter, a profile, a tag, a field or a word.
type observedValue struct {
	observation
	present      bool
	value        string
	counterValue int64 // the value of a counter
}

// mismatch describes why the recorded writes cannot explain a response, and lists the writes that demonstrate it.
type mismatch struct {
	showsUnsentWrite bool // whether the response shows a write before the write was sent
	text             string
	relatedOps       []*operation
}

// checkResponse returns nil if the recorded writes explain the response to a read of the record key.
func (all *writeIndex) checkResponse(key valueID, a *responseBody, s observation) *mismatch {
	if m := all.deletableRecords[key]; m != nil {
		return m.checkResponse(all.byRecord[key], a, s)
	}
	return checkRecordValues(rulesOf(key.class), all.byRecord[key], a, s)
}

// checkRecordValues checks a response against the history of each of the record's values, such as its tags or fields.
// If several values mismatch, a write that is visible too early has the lowest priority.
func checkRecordValues(rules dataClassRules, members []*valueHistory, a *responseBody, s observation) (worst *mismatch) {
	views, err := rules.observedValues(a)
	if err != nil {
		return &mismatch{text: err.Error()}
	}
	for _, c := range members {
		v := views[c.member]
		delete(views, c.member)
		v.observation = s
		if f := rules.checkValue(c, v); f != nil && (worst == nil || worst.showsUnsentWrite) {
			worst = f
			if c.member != "" {
				worst.text = c.member + ": " + f.text
			}
		}
	}
	for member, v := range views { // what remains are tags, fields or words that the response shows but no client wrote
		if v.present || v.counterValue != 0 {
			return &mismatch{text: fmt.Sprintf("shows %s%s, and nobody wrote it", member, v)}
		}
	}
	return worst
}

// String formats the observed value for a violation message.
func (v observedValue) String() string {
	if v.counterValue != 0 {
		return fmt.Sprint(v.counterValue)
	}
	return v.value
}
