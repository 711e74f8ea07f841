package audit

import (
	"fmt"

	"github.com/pangea-db/pangea/crdt"
)

// observation describes which writes a read must reflect and which it may reflect. Times are nanoseconds since the
// history began.
type observation struct {
	vector     crdt.Vector // the log entries that the read must reflect
	sentBefore int64       // the read cannot reflect a write that was sent at or after this time
	from, to   int64       // the interval in which the state was read
}

// mustInclude reports whether the observed state must include write o.
func (s observation) mustInclude(o *operation) bool { return o.isLogged() && s.vector.Covers(o.seen) }

// observedValue is what one response shows of a counter, a profile, a tag, a field or a word.
type cellView struct {
	observation
	set   bool
	value string
	count int64 // the value of a counter
}

// mismatch describes why the recorded writes cannot explain a response, and lists the writes that demonstrate it.
type mismatch struct {
	premature bool // whether the response shows a write before the write was sent
	text      string
	ops       []*operation
}

// checkResponse returns nil if the recorded writes explain the response to a read of the record key.
func (all *cells) check(key cellID, a *responseBody, s observation) *mismatch {
	if m := all.deletable[key]; m != nil {
		return m.check(all.members[key], a, s)
	}
	return checkCells(rulesOf(key.class), all.members[key], a, s)
}

// checkRecordValues checks every value (such as a tag or field) that was ever written to a record, including those
// absent from the response. A mismatch that only shows a write too early is returned only if there is no other.
func checkCells(rules rules, members []*cell, a *responseBody, s observation) (worst *mismatch) {
	views, err := rules.views(a)
	if err != nil {
		return &mismatch{text: err.Error()}
	}
	for _, c := range members {
		v := views[c.member]
		delete(views, c.member)
		v.observation = s
		if f := rules.check(c, v); f != nil && (worst == nil || worst.premature) {
			worst = f
			if c.member != "" {
				worst.text = c.member + ": " + f.text
			}
		}
	}
	for member, v := range views { // what remains are tags, fields or words that the response shows but no client wrote
		if v.set || v.count != 0 {
			return &mismatch{text: fmt.Sprintf("shows %s%s, and nobody wrote it", member, v)}
		}
	}
	return worst
}

// String formats the observed value for a violation message.
func (v cellView) String() string {
	if v.count != 0 {
		return fmt.Sprint(v.count)
	}
	return v.value
}
