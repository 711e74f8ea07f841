package audit

import (
	"fmt"

	"github.com/pangea-db/pangea/gen/workload"
)

func splitEdit(all *cells, o *operation) {
	all.cellFor(o, o.arg.Insert).append(&write{operation: o, sets: true})
	for _, word := range workload.SplitWords(o.DeletedText) {
		all.cellFor(o, word).append(&write{operation: o, observedTarget: true})
	}
}

// checkTextVersions checks that responses with the same version show the same text, and that no two words ever swap
// places. It skips the texts in wrong, which were already reported.
func (j *checker) checkTextVersions(wrong map[cellID]bool) {
	versions, order := map[cellID]*operation{}, j.state.wordPositions()
	for _, o := range j.ops {
		if o.Class != workload.Text || !o.ok() || wrong[o.recordID()] || !j.showsVersion(o) {
			continue
		}
		version := cellID{o.Class, o.Key, o.body.Vector}
		other := versions[version]
		switch {
		case other == nil:
			versions[version] = o
		case other.body.Text != o.body.Text:
			wrong[o.recordID()] = true
			j.finalProperty(o.Class).addViolation(fmt.Sprintf("%v: the version %s was shown as %q and as %q", o.recordID(), o.body.Vector, other.body.Text, o.body.Text), other, o)
			continue
		}
		last := 0
		for _, word := range workload.SplitWords(o.body.Text) {
			now := order[cellID{o.Class, o.Key, word}]
			if now > 0 && now < last {
				wrong[o.recordID()] = true
				j.finalProperty(o.Class).addViolation(fmt.Sprintf("%v: %s has changed places: %s", o.recordID(), word, j.state.describeRecord(o.Class, o.Key)), o)
				break
			}
			last = max(last, now)
		}
	}
}

// showsVersion reports whether the response to o contains exactly the text at its version vector, with nothing rolled
// back or hidden by an expiry.
func (j *checker) showsVersion(o *operation) bool {
	m := j.cells.deletable[o.recordID()]
	return o.Kind != workload.Delete && !o.batched() && o.seen.String() == o.body.Vector && (m == nil || len(m.expirySetters) == 0)
}

// wordPositions returns the position of each word in the final texts, counted from 1.
func (s *State) wordPositions() map[cellID]int {
	order := map[cellID]int{}
	for i := range s.FinalReads {
		if a := &s.FinalReads[i]; a.Class == workload.Text {
			for n, word := range workload.SplitWords(a.body.Text) {
				order[cellID{a.Class, a.Key, word}] = n + 1
			}
		}
	}
	return order
}
