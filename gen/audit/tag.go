package audit

import (
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/gen/workload"
)

func splitTag(all *cells, o *operation) {
	all.cellFor(o, o.arg.Tag).append(&write{operation: o, sets: o.Kind == workload.AddTag})
}

func removesTag(o *operation) bool { return o.Kind == workload.RemoveTag }

// observedTagsOrWords returns an observedValue for each tag of a set, or each word of a text, in the response.
func memberViews(a *responseBody) (map[string]cellView, error) {
	views := map[string]cellView{}
	for _, member := range slices.Concat(a.Tags, workload.SplitWords(a.Text)) {
		if views[member].set {
			return nil, fmt.Errorf("shows %q twice", member)
		}
		views[member] = cellView{set: true}
	}
	return views, nil
}

// checkTag checks add-wins semantics: a tag, or a word of a text, is shown exactly if it has an add that no removal
// observed.
func (c *cell) checkTag(v cellView) *mismatch {
	if v.set {
		return c.checkPresent(v)
	}
	for origin := range c.logs {
		// Of each log's additions that the response must reflect, only the last matters, because it supersedes the
		// earlier ones.
		if add := c.latest(origin, v.vector, (*write).isSet); add != nil && !c.mayBeRemoved(add, v) {
			return &mismatch{text: "does not show what it claims to have seen, and what nobody removed: the add is lost", ops: []*operation{add.operation}}
		}
	}
	return nil
}

func (c *cell) checkPresent(v cellView) *mismatch {
	var wrong *mismatch
	for i := len(c.writes) - 1; i >= 0; i-- {
		add := c.writes[i]
		switch {
		case !add.sets:
			continue
		case add.StartNanos >= v.sentBefore:
			if wrong == nil {
				wrong = &mismatch{premature: true, text: "shows it before it was added", ops: []*operation{add.operation}}
			}
			continue
		case add.outcomeUnknown():
			return nil
		}
		removal := c.removedBy(add, v)
		if removal == nil {
			return nil
		}
		if wrong == nil || wrong.premature {
			wrong = &mismatch{
				text: "shows it, though it claims to have seen that every add of it was removed: it is back",
				ops:  []*operation{add.operation, removal.operation},
			}
		}
	}
	if wrong == nil {
		return &mismatch{text: "shows it, and nobody added it"}
	}
	return wrong
}

// findRemovalOf returns a removal that observed the write add and that the response must reflect, or nil.
func (c *cell) removedBy(add *write, v cellView) *write {
	for origin := range c.logs {
		if r := c.latest(origin, v.vector, (*write).isRemoval); r != nil && r.mustHaveSeen(add) {
			return r
		}
	}
	return nil
}

// mayBeRemoved reports whether a removal that was sent before the response may have observed, and so undone, the write
// add.
func (c *cell) mayBeRemoved(add *write, v cellView) bool {
	return slices.ContainsFunc(c.writes, func(r *write) bool {
		return !r.sets && r.StartNanos < v.sentBefore && (r.outcomeUnknown() || r.mayHaveSeen(add))
	})
}
