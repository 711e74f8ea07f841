package sessions

import (
	"testing"

	"github.com/pangea-db/pangea/tests/kit/reporttest"
)

// sound is what clients see if everything is as it should be.
func sound() []*ReadStats {
	return []*ReadStats{
		{Mode: SameRegion, Reads: 400},
		{Mode: OtherRegion, Reads: 400, StaleByClass: [4]int{90, 91, 92, 93}},
		{Mode: OtherRegionWithVersionVector, Reads: 399, Refused: 1},
	}
}

func TestRYW_Claims(t *testing.T) {
	reporttest.WantFailedClaims(t, buildReadYourWritesReport(sound()))
	const (
		pinned  = "a client that uses one region always reads its own writes"
		hopping = "a client that switches regions gets stale reads in every class"
		vector  = "a client that sends its version vector always reads its own writes"
		refused = "at most 1 % of reads with a vector are refused"
	)
	for _, test := range []struct {
		want  string
		mode  int
		spoil func(*ReadStats)
	}{
		{pinned, 0, func(c *ReadStats) { c.StaleByClass[3] = 1 }},
		{pinned, 0, func(c *ReadStats) { c.Failed = 1 }},
		{pinned, 0, func(c *ReadStats) { c.Refused = 1 }},
		{pinned, 0, func(c *ReadStats) { c.Reads = 0 }},
		{hopping, 1, func(c *ReadStats) { c.StaleByClass[2] = 0 }},
		{vector, 2, func(c *ReadStats) { c.StaleByClass[0] = 1 }},
		{vector, 2, func(c *ReadStats) { c.Failed = 1 }},
		{refused, 2, func(c *ReadStats) { c.Refused = 4 }},
	} {
		f := sound()
		test.spoil(f[test.mode])
		reporttest.WantFailedClaims(t, buildReadYourWritesReport(f), test.want)
	}
}

// What was not measured holds no claim.
func TestRYW_OfNothingHoldsNothing(t *testing.T) {
	nothing := []*ReadStats{{Mode: SameRegion}, {Mode: OtherRegion}, {Mode: OtherRegionWithVersionVector}}
	reporttest.WantAllClaimsFailed(t, buildReadYourWritesReport(nothing))
}
