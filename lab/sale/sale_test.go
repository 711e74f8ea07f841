package sale

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/lab/trend"
)

func TestSummarize_CountsRefusalsWhileUnitsAreLeft(t *testing.T) {
	visits := []purchase{
		{region: busyRegion, outcome: refused},
		{region: partitionedRegion, outcome: sold},
		{region: busyRegion, outcome: soldOut},
		{region: busyRegion, outcome: sold, due: time.Second, finished: 1004 * time.Millisecond},
		{region: busyRegion, outcome: noResponse},
		{region: busyRegion, outcome: soldOut},
	}
	got := summarize(visits, 3, func(v purchase) bool { return v.region == busyRegion })
	if want := (tally{Buyers: 5, Sold: 1, RefusedDespiteStock: 2, NoResponse: 1, Latency: trend.Summarise([]float64{4})}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestRecord_BreaksEachClaim(t *testing.T) {
	for claim, spoil := range map[string]func(*findings){
		"":                   func(*findings) {},
		"and no more":        func(f *findings) { f.Stock.All.Sold++ },
		"all its units":      func(f *findings) { f.Stock.All.Sold-- },
		"a stock sells":      func(f *findings) { f.Left = 1 },
		"a counter":          func(f *findings) { f.Counter.All.Sold-- },
		"a handle":           func(f *findings) { f.Handles.All.Latency.Median = 2 },
		"without a cut":      func(f *findings) { f.NoPartition.Waited[afterPartition]++ },
		"outside the cut":    func(f *findings) { f.Stock.Waited[afterPartition]++ },
		"the p99 of a take":  func(f *findings) { f.Turns.Takes[0].Latency.P99 = 13 },
		"while a region has": func(f *findings) { f.Turns.Takes[0].Buyers++ },
	} {
		f := &findings{
			Turns: latencyComparison{Takes: []tally{{Latency: trend.Summary{P99: 11}}}, Increments: []tally{{Latency: trend.Summary{P99: 10}}}},
			Stock: &result{
				Units: 1000, All: tally{Sold: 1000, Latency: trend.Summary{Median: 2}},
				Phases: [numPhases]tally{{Sold: 300}, {Sold: 500}, {Sold: 200}}, Waited: [numPhases]uint64{1, 400, 4},
			},
			NoPartition: &result{Units: 1000, All: tally{Sold: 1000}, Waited: [numPhases]uint64{4, 0, 6}},
			Counter:     &result{Units: 1000, All: tally{Sold: 1001}},
			Handles:     &result{All: tally{Latency: trend.Summary{Median: 200}}},
		}
		spoil(f)
		var broken []string
		for _, c := range f.record(plan{1000, 10, time.Minute}).FailedAssertions() {
			broken = append(broken, c.Text)
		}
		if len(broken) != min(len(claim), 1) || slices.ContainsFunc(broken, func(text string) bool { return !strings.Contains(text, claim) }) {
			t.Errorf("broken are %q, want only %q", broken, claim)
		}
	}
}
