package audit

import (
	"fmt"

	"github.com/pangea-db/pangea/crdt"
)

// sight is what is known of the state that an answer shows.
type sight struct {
	claim    crdt.Vector // all that must be in it
	until    int64       // nothing sent later can be in it
	from, to int64       // it was looked at between these times
}

// has reports whether a write must be in it.
func (s sight) has(o *operation) bool { return o.placed() && s.claim.Covers(o.seen) }

// view is a cell as somebody was shown it.
type view struct {
	sight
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

// judge judges an answer about a key.
func (all *cells) judge(key place, a *answer, s sight) *fault {
	if m := all.mortals[key]; m != nil {
		return m.judge(all.members[key], a, s)
	}
	return judgeCells(rulesOf(key.class), all.members[key], a, s)
}

// judgeCells judges each cell of a key, also those that the answer shows nothing of. An early fault is returned only if there is
// no other.
func judgeCells(rules rules, members []*cell, a *answer, s sight) (worst *fault) {
	views, err := rules.views(a)
	if err != nil {
		return &fault{text: err.Error()}
	}
	for _, c := range members {
		v := views[c.member]
		delete(views, c.member)
		v.sight = s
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
