package position

import (
	"reflect"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Standing is what a region tells the others of its part in their agreement (package election). It travels in
// reports.
type Standing struct {
	Vote     *region.Vote
	Blank    bool // its database has no vote
	Proposes *region.Proposal
	Able     bool
	Resigned map[string]uint64
}

// Question is what peers are asked to answer at once.
type Question struct {
	N    uint64    // the process, and the number of its question
	Sent time.Time // or before
}

// AnsweredBy reports whether somebody whose last question was n has heard this one.
func (q Question) AnsweredBy(n uint64) bool { return n>>32 == q.N>>32 && n >= q.N }

// SetStanding sends the peers a standing, if it is new.
func (t *Tracker) SetStanding(s Standing) {
	t.lock()
	defer t.mu.Unlock()
	if reflect.DeepEqual(s, t.standing) {
		return
	}
	t.standing, t.urgent = s, true
	t.stir()
}

// Ask asks all peers a question.
func (t *Tracker) Ask() Question {
	t.lock()
	defer t.mu.Unlock()
	return t.ask()
}

func (t *Tracker) ask() Question {
	t.question, t.urgent = Question{t.question.N + 1, time.Now()}, true
	t.broadcast()
	return t.question
}

// inquireEvery is the least time between questions to the peers what they store.
const inquireEvery = 100 * time.Millisecond

// RequestReports has the peers report what they store, unless they were just asked.
func (t *Tracker) RequestReports() {
	t.lock()
	defer t.mu.Unlock()
	if time.Since(t.question.Sent) >= inquireEvery {
		t.ask()
	}
}

// RelayEarly has entries up to v relayed as soon as their origin is Absent.
func (t *Tracker) RelayEarly(v crdt.Vector) {
	t.lock()
	defer t.mu.Unlock()
	t.sought = v
}
