package latency

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/tests/kit/reporttest"
)

const milli = time.Millisecond

// sound is a measurement of two regions in which everything is as it should be.
func sound() *Results {
	profile := func(region string) Stats {
		return Stats{WriteKind: WriteKind{ClientRegion: region}, Count: 100, P50: 3 * milli, P99: 9 * milli}
	}
	handle := func(region, owner string, rtt, p50 time.Duration) Stats {
		return Stats{WriteKind: WriteKind{region, owner}, RTT: rtt, Count: 100, P50: p50, P99: 2 * p50}
	}
	return &Results{
		Stats: []Stats{
			profile("us"), handle("us", "us", 0, 50*milli), handle("us", "eu", 80*milli, 130*milli),
			profile("eu"), handle("eu", "us", 80*milli, 130*milli), handle("eu", "eu", 0, 50*milli),
		},
		SlowLink: SlowLinkResult{ExtraRTT: 100 * milli, CrossRegionWriteLatency: handle("us", "eu", 80*milli, 230*milli), LocalWriteLatency: profile("us")},
	}
}

func TestRecord_Claims(t *testing.T) {
	reporttest.WantFailedClaims(t, sound().buildRecord())
	const (
		local   = "from us: a profile write completes within 15 ms (p99)"
		forward = "from us: a handle of eu takes at least the 80ms round trip"
		longer  = "with the link 100ms longer, a claim across it takes longer by most of that"
		same    = "and a profile does not"
	)
	for _, test := range []struct {
		want  string
		spoil func(*Results)
	}{
		{local, func(f *Results) { f.Stats[0].P99 = 15 * milli }},
		{"from us: every profile write is acknowledged", func(f *Results) { f.Stats[0].Failed = 1 }},
		{forward, func(f *Results) { f.Stats[2].P50 = 79 * milli }},
		{forward, func(f *Results) { f.Stats[2].Failed = 1 }},
		{longer, func(f *Results) { f.SlowLink.CrossRegionWriteLatency.P50 = 200 * milli }},
		{longer, func(f *Results) { f.SlowLink.CrossRegionWriteLatency.Count = 0 }},
		{same, func(f *Results) { f.SlowLink.LocalWriteLatency.P50 = 100 * milli }},
	} {
		f := sound()
		test.spoil(f)
		reporttest.WantFailedClaims(t, f.buildRecord(), test.want)
	}
}

// What was not measured holds no claim.
func TestRecord_OfNothingHoldsNothing(t *testing.T) {
	nothing := &Results{Stats: []Stats{{WriteKind: WriteKind{ClientRegion: "us"}}, {WriteKind: WriteKind{"us", "eu"}, RTT: 80 * milli}}}
	reporttest.WantAllClaimsFailed(t, nothing.buildRecord())
}
