package client_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// BenchmarkList_AMillionKeys reports the median time of the first and of the last hundred pages of 100 records.
func BenchmarkList_AMillionKeys(b *testing.B) {
	const keys, perBatch, perPage = 1_000_000, 10_000, 100
	s := session(b, regiontest.New(b, regiontest.Options{Regions: []string{"us"}}).URL("us", ""))
	list := func() (pages []time.Duration) {
		n, begun := 0, time.Now()
		for _, err := range s.List(b.Context(), client.ClassPrefs, client.Range{Prefix: "account:", PageSize: perPage}) {
			if err != nil {
				b.Fatal(err)
			}
			if n++; n%perPage == 0 {
				pages, begun = append(pages, time.Since(begun)), time.Now()
			}
		}
		return pages
	}
	list() // Postgres plans the queries while the table is empty
	for first := 0; first < keys; first += perBatch {
		var batch client.Batch
		for n := range perBatch {
			batch.PatchPrefs(fmt.Sprintf("account:%07d", first+n), map[string]int{"visits": n})
		}
		if _, err := s.Do(b.Context(), &batch); err != nil {
			b.Fatal(err)
		}
	}
	median := func(of []time.Duration) float64 { return slices.Sorted(slices.Values(of))[len(of)/2].Seconds() * 1000 }
	for b.Loop() {
		pages := list()
		if len(pages) != keys/perPage {
			b.Fatalf("%d pages", len(pages))
		}
		b.ReportMetric(median(pages[:100]), "ms/first-page")
		b.ReportMetric(median(pages[len(pages)-100:]), "ms/last-page")
	}
}
