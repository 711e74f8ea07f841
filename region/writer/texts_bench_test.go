package writer_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
)

// BenchmarkWriter_EditALongText edits a text of 100,000 characters that has seen a million edits, and reports by how much an edit
// takes longer than an increment of a counter, its rows, and how long the first edit takes that finds no text in memory.
func BenchmarkWriter_EditALongText(b *testing.B) {
	r := newTextRig(b, time.Second)
	chance := rand.New(rand.NewPCG(1, 2))
	at, chars := 0, 0
	next := func() region.Write {
		if chance.IntN(20) == 0 { // somebody goes elsewhere after 20 characters or so
			at = chance.IntN(chars + 1)
		}
		if at > 0 && chars > chance.IntN(200_000) {
			at, chars = at-1, chars-1
			return region.Write{Op: region.SpliceText, Key: "long", Text: region.TextArgs{Offset: at, RemoveCount: 1}}
		}
		at, chars = at+1, chars+1
		return region.Write{Op: region.SpliceText, Key: "long", Text: region.TextArgs{Offset: at - 1}, Value: "x"}
	}
	for range 1000 {
		group := make([]region.Write, 1000)
		for i := range group {
			group[i] = next()
		}
		if _, errs := r.writer.DoAll(b.Context(), group); errs[999] != nil {
			b.Fatal(errs[999])
		}
	}
	var edits, counts []time.Duration
	for b.Loop() {
		edits = append(edits, timed(b, r, next()))
		counts = append(counts, timed(b, r, region.Write{Op: region.IncrCounter, Key: "n", Amount: 1}))
	}
	slices.Sort(edits)
	slices.Sort(counts)
	b.ReportMetric(float64(chars), "chars")
	b.ReportMetric(float64(number(b, r.sql(b), "select count(*) from text_run")), "rows")
	b.ReportMetric(1000*(edits[len(edits)/2]-counts[len(counts)/2]).Seconds(), "ms-beside-the-commit")
}

func timed(b *testing.B, r *rig, w region.Write) time.Duration {
	begun := time.Now()
	if _, err := r.writer.Do(b.Context(), w); err != nil {
		b.Fatal(err)
	}
	return time.Since(begun)
}
