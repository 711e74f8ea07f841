package once

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/testkit/reporttest"
)

// sound returns findings of which every claim holds: two orders that are whole, and one whose visitor left.
func sound() *findings {
	whole := tally{ExactlyOnce: 2, Absent: 1, Sold: 2}
	return &findings{
		Sizes:  []*batchSizeCost{{Lines: 4, Elapsed: [2]timings{{2}, {2.1}}, CPU: [2]time.Duration{100, 110}}},
		Names:  []*handleLatency{{Claim: 80, Batch: 165}},
		Atomic: outcome{Orders: 3, Confirmed: 2, Abandoned: 1, Regions: []tally{whole, whole}},
		Plain:  outcome{Orders: 3, Confirmed: 2, Abandoned: 1, Regions: []tally{{ExactlyOnce: 2, Torn: 1}}},
	}
}

const exactlyOnce = "with atomic batches each order counts exactly once, in every region"

func TestRecord_Claims(t *testing.T) {
	reporttest.WantBroken(t, sound().record(10*time.Millisecond))
	const sizes = "4 lines: an atomic batch without names costs what a plain one does"
	for _, test := range []struct {
		want  string
		spoil func(*findings)
	}{
		{exactlyOnce, func(f *findings) { f.Atomic.Regions[1].Sold++ }},
		{exactlyOnce, func(f *findings) { f.Atomic.Regions = nil }},
		{"without atomic batches some are doubled or torn", func(f *findings) { f.Plain = f.Atomic }},
		{"each order that is not abandoned is confirmed within a minute", func(f *findings) { f.Atomic.Confirmed-- }},
		{sizes, func(f *findings) { f.Sizes[0].Elapsed[1][0] = 2.5 }},
		{sizes, func(f *findings) { f.Sizes[0].CPU[1] = 125 }},
		{"a batch with names takes at most twice as long as a claim of the slowest, give or take the jitter", func(f *findings) { f.Names[0].Batch = 171 }},
		{"all regions converge", func(f *findings) { f.Difference = "they differ" }},
	} {
		f := sound()
		test.spoil(f)
		reporttest.WantBroken(t, f.record(10*time.Millisecond), test.want)
	}
}

// One wrong order in one region breaks the claim, although the sum of all is right.
func TestTally_FindsEachWrongOrder(t *testing.T) {
	for _, r := range []orderState{
		{},
		{true, true, true, true, 2},
		{true, true, true, true, 0},
		{false, true, true, true, 1},
		{true, false, true, true, 1},
		{true, true, false, true, 1},
		{true, true, true, false, 1},
		{HandleClaimed: true},
	} {
		f := sound()
		f.Atomic.Regions[1].add(order{confirmed: true}, r)
		reporttest.WantBroken(t, f.record(10*time.Millisecond), exactlyOnce)
	}
}
