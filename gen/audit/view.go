package audit

import (
	"fmt"

	"github.com/pangea-db/pangea/crdt"
)

// observation bounds the state that a response reflects. Times are nanoseconds since the history began.
type observation struct {
	vector     crdt.Vector // the entries that the state must include
	sentBefore int64       // the state includes no write sent at or after this time
	from, to   int64       // the interval in which the state was read
}

// mustInclude reports whether the observed state must include write o.
func (s observation) mustInclude(o *operation) bool { return o.isLogged() && s.vector.Covers(o.seen) }

// cellView is the value of a cell in one response.
type cellView struct {
	observation
	set   bool
	value string
	count int64 // the value of a counter
}

// mismatch describes why the history cannot explain a view, and lists the writes that demonstrate it.
type mismatch struct {
	premature bool // whether the view shows a write before the write was sent
	text      string
	ops       []*operation
}

// check checks response a for the record key.
func (all *cells) check(key cellID, a *responseBody, s observation) *mismatch {
	if m := all.deletable[key]; m != nil {
		return m.check(all.members[key], a, s)
	}
	return checkCells(rulesOf(key.class), all.members[key], a, s)
}

// checkCells checks every cell of a record, including those absent from response a. A mismatch that is marked as
// premature is returned only if there is no other.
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
	for member, v := range views { // the remaining members were never written
		if v.set || v.count != 0 {
			return &mismatch{text: fmt.Sprintf("shows %s%s, and nobody wrote it", member, v)}
		}
	}
	return worst
}

// String returns the value that the view shows.
func (v cellView) String() string {
	if v.count != 0 {
		return fmt.Sprint(v.count)
	}
	return v.value
}
