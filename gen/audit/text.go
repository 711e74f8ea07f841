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

// checkTextVersions checks that responses with the same version show the same text, and that no two words ever swap
// places. It skips the texts in wrong, which were already reported.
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

// showsVersion reports whether the response to o contains exactly the text at its version vector, with nothing rolled
// back or hidden by an expiry.
func (j *judgement) showsVersion(o *operation) bool {
	m := j.cells.mortals[o.place()]
	return o.Kind != workload.Delete && !o.batched() && o.seen.String() == o.got.Vector && (m == nil || len(m.setters) == 0)
}

// wordPositions returns the position of each word in the final texts, counted from 1.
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
