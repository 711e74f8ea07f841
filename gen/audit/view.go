package audit

import (
	"fmt"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/workload"
)

// view is a cell as somebody was shown it.
type view struct {
	claim crdt.Vector // all that must be in it
	until int64       // nothing sent later can be in it
	set   bool
	value string
	count int64 // of a counter
}

// fault is what is wrong with a view, and the writes that prove it.
type fault struct {
	early bool // it shows a write before that was sent
	text  string
	proof []*operation
}

// judge judges an answer about a key: each cell of it, also those that it shows nothing of.
// An early fault is returned only if there is no other.
func (all *cells) judge(class workload.Class, key string, a *answer, claim crdt.Vector, until int64) (worst *fault) {
	rules := rulesOf(class)
	views, err := rules.views(a)
	if err != nil {
		return &fault{text: err.Error()}
	}
	for _, c := range all.members[place{class, key, ""}] {
		v := views[c.member]
		delete(views, c.member)
		v.claim, v.until = claim, until
		if f := rules.judge(c, v); f != nil && (worst == nil || worst.early) {
			worst = f
			if c.member != "" {
				worst.text = c.member + ": " + f.text
			}
		}
	}
	for member, v := range views { // of no cell
		if v.set || v.count != 0 {
			return &fault{text: fmt.Sprintf("shows %s%s, and nobody wrote it", member, v)}
		}
	}
	return worst
}

// String is what is seen of it.
func (v view) String() string {
	if v.count != 0 {
		return fmt.Sprint(v.count)
	}
	return v.value
}
