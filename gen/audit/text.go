package audit

import (
	"fmt"

	"github.com/pangea-db/pangea/gen/workload"
)

func indexTextEdit(all *writeIndex, o *operation) {
	all.historyFor(o, o.requestBody.Insert).append(&valueWrite{operation: o, setsValue: true})
	for _, word := range workload.SplitWords(o.DeletedText) {
		all.historyFor(o, word).append(&valueWrite{operation: o, sawRemovedValue: true})
	}
}

// checkTextVersions checks that responses with the same version show the same text, and that no two words ever swap
// places. It skips the texts in alreadyReported.
func (j *checker) checkTextVersions(alreadyReported map[valueID]bool) {
	versions, order := map[valueID]*operation{}, j.finalState.wordPositions()
	for _, o := range j.ops {
		if o.Class != workload.Text || !o.succeeded() || alreadyReported[o.recordID()] || !j.showsExactTextVersion(o) {
			continue
		}
		version := valueID{o.Class, o.Key, o.responseBody.Vector}
		other := versions[version]
		switch {
		case other == nil:
			versions[version] = o
		case other.responseBody.Text != o.responseBody.Text:
			alreadyReported[o.recordID()] = true
			j.finalStateProperty(o.Class).addViolation(fmt.Sprintf("%v: the version %s was shown as %q and as %q", o.recordID(), o.responseBody.Vector, other.responseBody.Text, o.responseBody.Text), other, o)
			continue
		}
		last := 0
		for _, word := range workload.SplitWords(o.responseBody.Text) {
			now := order[valueID{o.Class, o.Key, word}]
			if now > 0 && now < last {
				alreadyReported[o.recordID()] = true
				j.finalStateProperty(o.Class).addViolation(fmt.Sprintf("%v: %s has changed places: %s", o.recordID(), word, j.finalState.describeRecord(o.Class, o.Key)), o)
				break
			}
			last = max(last, now)
		}
	}
}

// showsExactTextVersion reports whether the response to o contains exactly the text at its version vector, with nothing rolled
// back or hidden by an expiry.
func (j *checker) showsExactTextVersion(o *operation) bool {
	m := j.writeIndex.deletableRecords[o.recordID()]
	return o.Kind != workload.Delete && !o.isInBatch() && o.responseVector.String() == o.responseBody.Vector && (m == nil || len(m.expirySetters) == 0)
}

// wordPositions returns the position of each word in the final texts, counted from 1.
func (s *FinalState) wordPositions() map[valueID]int {
	order := map[valueID]int{}
	for i := range s.FinalReads {
		if a := &s.FinalReads[i]; a.Class == workload.Text {
			for n, word := range workload.SplitWords(a.body.Text) {
				order[valueID{a.Class, a.Key, word}] = n + 1
			}
		}
	}
	return order
}
