package text_test

import (
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
)

// BenchmarkDocument_Edit edits a text of 100,000 characters that has seen a million edits. Somebody types, corrects himself,
// and goes elsewhere after 20 characters or so. What is stable is collected after each thousand edits, as part of them.
func BenchmarkDocument_Edit(b *testing.B) {
	us := crdt.Origin{Region: "us", Epoch: 1}
	d, seen, chance := text.New(nil), crdt.Vector{us: 0}, rand.New(rand.NewPCG(1, 2))
	chars, at := 0, 0
	edit := func() {
		if chance.IntN(20) == 0 {
			at = chance.IntN(chars + 1)
		}
		p := patch{at: at, insert: "x"}
		if at > 0 && chars > chance.IntN(200_000) {
			p = patch{at: at - 1, remove: 1}
		}
		splice(b, d, p, seen, seen, us)
		at, chars = p.at+len(p.insert), chars+len(p.insert)-p.remove
		if seen[us]++; seen[us]%1000 == 0 {
			d.Collect(seen, all)
		}
		d.Changes()
	}
	for range 1_000_000 {
		edit()
	}
	for b.Loop() {
		edit()
	}
	b.StopTimer()
	d.Collect(seen, all)
	runs := slices.Collect(d.Runs())
	b.ReportMetric(float64(chars), "chars")
	b.ReportMetric(float64(len(runs)), "runs")
	runs = nil
	with := heap()
	runtime.KeepAlive(d)
	b.ReportMetric(with-heap(), "B")
}

func heap() float64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc)
}
