package audit

import (
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/gen/workload"
)

func indexTagWrite(all *writeIndex, o *operation) {
	all.historyFor(o, o.requestBody.Tag).append(&valueWrite{operation: o, setsValue: o.Kind == workload.AddTag})
}

func removesTag(o *operation) bool { return o.Kind == workload.RemoveTag }

// observedTagsOrWords returns an observedValue for each tag of a set, or each word of a text, in the response.
func observedTagsOrWords(a *responseBody) (map[string]observedValue, error) {
	views := map[string]observedValue{}
	for _, member := range slices.Concat(a.Tags, workload.SplitWords(a.Text)) {
		if views[member].present {
			return nil, fmt.Errorf("shows %q twice", member)
		}
		views[member] = observedValue{present: true}
	}
	return views, nil
}

// checkAddWins checks the add-wins rule for a tag or a word: it is present unless removals observed all its additions.
func (c *valueHistory) checkAddWins(v observedValue) *mismatch {
	if v.present {
		return c.checkPresenceAllowed(v)
	}
	for origin := range c.ackedWritesByLog {
		// Check only the last addition from each log, because it supersedes the earlier ones.
		if add := c.lastCoveredWrite(origin, v.vector, (*valueWrite).isSet); add != nil && !c.mayBeRemoved(add, v) {
			return &mismatch{text: "does not show what it claims to have seen, and what nobody removed: the add is lost", relatedOps: []*operation{add.operation}}
		}
	}
	return nil
}

func (c *valueHistory) checkPresenceAllowed(v observedValue) *mismatch {
	var wrong *mismatch
	for _, add := range slices.Backward(c.writes) {
		switch {
		case !add.setsValue:
			continue
		case add.StartNanos >= v.writesSentBefore:
			if wrong == nil {
				wrong = &mismatch{showsUnsentWrite: true, text: "shows it before it was added", relatedOps: []*operation{add.operation}}
			}
			continue
		case add.outcomeUnknown():
			return nil
		}
		removal := c.findRemovalOf(add, v)
		if removal == nil {
			return nil
		}
		if wrong == nil || wrong.showsUnsentWrite {
			wrong = &mismatch{
				text:       "shows it, though it claims to have seen that every add of it was removed: it is back",
				relatedOps: []*operation{add.operation, removal.operation},
			}
		}
	}
	if wrong == nil {
		return &mismatch{text: "shows it, and nobody added it"}
	}
	return wrong
}

// findRemovalOf returns a removal that must have undone the given addition in this response, or nil.
func (c *valueHistory) findRemovalOf(add *valueWrite, v observedValue) *valueWrite {
	for origin := range c.ackedWritesByLog {
		if r := c.lastCoveredWrite(origin, v.vector, (*valueWrite).isRemoval); r != nil && r.mustHaveSeen(add) {
			return r
		}
	}
	return nil
}

// mayBeRemoved reports whether a removal may have undone the given addition before the response.
func (c *valueHistory) mayBeRemoved(add *valueWrite, v observedValue) bool {
	return slices.ContainsFunc(c.writes, func(r *valueWrite) bool {
		return !r.setsValue && r.StartNanos < v.writesSentBefore && (r.outcomeUnknown() || r.mayHaveSeen(add))
	})
}
