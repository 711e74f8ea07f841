package sale

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/lab/trend"
)

func TestSum_CountsRefusalsWhilePiecesAreLeft(t *testing.T) {
	visits := []visit{
		{region: busy, outcome: turnedAway},
		{region: cutOff, outcome: sold},
		{region: busy, outcome: soldOut},
		{region: busy, outcome: sold, due: time.Second, answered: 1004 * time.Millisecond},
		{region: busy, outcome: unanswered},
		{region: busy, outcome: soldOut},
	}
	got := sum(visits, 3, func(v visit) bool { return v.region == busy })
	if want := (tally{Buyers: 5, Sold: 1, Needlessly: 2, Unanswered: 1, Took: trend.Summarise([]float64{4})}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestRecord_BreaksEachClaim(t *testing.T) {
	for claim, spoil := range map[string]func(*findings){
		"":                   func(*findings) {},
		"and no more":        func(f *findings) { f.Stock.All.Sold++ },
		"all its units":     func(f *findings) { f.Stock.All.Sold-- },
		"a stock sells":      func(f *findings) { f.Left = 1 },
		"a counter":          func(f *findings) { f.Counter.All.Sold-- },
		"a handle":           func(f *findings) { f.Handles.All.Took.Median = 2 },
		"without a cut":      func(f *findings) { f.Calm.Waited[after]++ },
		"outside the cut":    func(f *findings) { f.Stock.Waited[after]++ },
		"the p99 of a take":  func(f *findings) { f.Turns.Takes[0].Took.P99 = 13 },
		"while a region has": func(f *findings) { f.Turns.Takes[0].Buyers++ },
	} {
		f := &findings{
			Turns: turns{Takes: []tally{{Took: trend.Summary{P99: 11}}}, Increments: []tally{{Took: trend.Summary{P99: 10}}}},
			Stock: &result{
				Pieces: 1000, All: tally{Sold: 1000, Took: trend.Summary{Median: 2}},
				Phases: [phases]tally{{Sold: 300}, {Sold: 500}, {Sold: 200}}, Waited: [phases]uint64{1, 400, 4},
			},
			Calm:    &result{Pieces: 1000, All: tally{Sold: 1000}, Waited: [phases]uint64{4, 0, 6}},
			Counter: &result{Pieces: 1000, All: tally{Sold: 1001}},
			Handles: &result{All: tally{Took: trend.Summary{Median: 200}}},
		}
		spoil(f)
		var broken []string
		for _, c := range f.record(plan{1000, 10, time.Minute}).Broken() {
			broken = append(broken, c.Text)
		}
		if len(broken) != min(len(claim), 1) || slices.ContainsFunc(broken, func(text string) bool { return !strings.Contains(text, claim) }) {
			t.Errorf("broken are %q, want only %q", broken, claim)
		}
	}
}
