package text_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
)

// middle is where two people type while their regions are cut off from each other: a text had twice as many characters before.
const middle = 1000

// habits are the i-th edits of people, in a text that has size characters by now.
var habits = map[string]func(i, size int) patch{
	"forwards":  func(i, _ int) patch { return patch{at: middle + i, insert: "x"} },
	"backwards": func(int, int) patch { return patch{at: middle, insert: "x"} },
	"inwards":   func(i, _ int) patch { return patch{at: middle + (i+1)/2, insert: "x"} },
	"corrects":  func(_, size int) patch { return patch{at: middle, remove: min(1, size-2*middle), insert: "x"} },
	"anywhere":  func(_, size int) patch { return patch{at: rand.IntN(size + 1), insert: "x"} },
	"deletes": func(_, size int) patch {
		if size <= middle+50 {
			return patch{at: size / 2, insert: strings.Repeat("x", middle)}
		}
		return patch{at: rand.IntN(middle), remove: 1 + rand.IntN(50)}
	},
}

func person(region string) *typist {
	return &typist{origin: crdt.Origin{Region: region, Epoch: 1}, doc: text.New(nil), applied: crdt.Vector{}}
}

// cutOff has eu and us each make n edits that the other does not see.
func cutOff(t testing.TB, n int, habitOfEU, habitOfUS string) (eu, us *typist) {
	eu, us = person("eu"), person("us")
	eu.splice(t, patch{insert: strings.Repeat("o", 2*middle)})
	us.read(eu, eu.applied)
	for p, habit := range map[*typist]string{eu: habitOfEU, us: habitOfUS} {
		size := 2 * middle
		for i := range n {
			edit := habits[habit](i, size)
			p.splice(t, edit)
			size += len(edit.insert) - edit.remove
		}
	}
	return eu, us
}

// TestApply_AfterACut: texts are equal that got the edits of two people in different orders.
func TestApply_AfterACut(t *testing.T) {
	for first := range habits {
		for second := range habits {
			eu, us := cutOff(t, 300, first, second)
			ap, latest := person("ap"), crdt.Vector{eu.origin: eu.applied[eu.origin], us.origin: us.applied[us.origin]}
			ap.read(eu, crdt.Vector{eu.origin: 1})
			ap.read(us, latest)
			for _, p := range []*typist{ap, us} {
				p.read(eu, latest)
			}
			eu.read(us, latest)
			if eu.doc.String() != us.doc.String() || eu.doc.String() != ap.doc.String() {
				t.Errorf("%s and %s: the texts differ", first, second)
			}
		}
	}
}

// BenchmarkApply_AfterACut delivers 20,000 edits to a region that has made as many.
func BenchmarkApply_AfterACut(b *testing.B) {
	const edits = 20_000
	for habit := range habits {
		b.Run(habit, func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				eu, us := cutOff(b, edits, habit, habit)
				b.StartTimer()
				eu.read(us, us.applied)
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/edits, "ns/edit")
		})
	}
}
