package audit

import (
	"fmt"

	"github.com/pangea-db/pangea/gen/workload"
)

func splitEdit(all *cells, o *operation) {
	all.of(o, o.arg.Insert).append(&write{operation: o, sets: true})
	for _, word := range workload.Words(o.Taken) {
		all.of(o, word).append(&write{operation: o, saw: true})
	}
}

// judgeVersions: who names the same version of a text shows the same, and no two words ever
// change places. Texts that are wrong anyway are left out.
func (j *judgement) judgeVersions(wrong map[place]bool) {
	versions, order := map[place]*operation{}, j.state.order()
	for _, o := range j.ops {
		if o.Class != workload.Text || !o.ok() || wrong[o.place()] || !j.showsVersion(o) {
			continue
		}
		version := place{o.Class, o.Key, o.got.Vector}
		other := versions[version]
		switch {
		case other == nil:
			versions[version] = o
		case other.got.Text != o.got.Text:
			wrong[o.place()] = true
			j.final(o.Class).violate(fmt.Sprintf("%v: the version %s was shown as %q and as %q", o.place(), o.got.Vector, other.got.Text, o.got.Text), other, o)
			continue
		}
		last := 0
		for _, word := range workload.Words(o.got.Text) {
			now := order[place{o.Class, o.Key, word}]
			if now > 0 && now < last {
				wrong[o.place()] = true
				j.final(o.Class).violate(fmt.Sprintf("%v: %s has changed places: %s", o.place(), word, j.state.shown(o.Class, o.Key)), o)
				break
			}
			last = max(last, now)
		}
	}
}

// showsVersion reports whether an answer has the text that its vector names: nothing of it was undone, or hidden by an end.
func (j *judgement) showsVersion(o *operation) bool {
	m := j.cells.mortals[o.place()]
	return o.Kind != workload.Delete && !o.batched() && o.seen.String() == o.got.Vector && (m == nil || len(m.setters) == 0)
}

// order numbers the words that are left of each text, from 1 on.
func (s *State) order() map[place]int {
	order := map[place]int{}
	for i := range s.Answers {
		if a := &s.Answers[i]; a.Class == workload.Text {
			for n, word := range workload.Words(a.got.Text) {
				order[place{a.Class, a.Key, word}] = n + 1
			}
		}
	}
	return order
}
