package soak

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
	"github.com/pangea-db/pangea/tests/kit/reporttest"
)

// flawless is a run of which every claim holds.
func flawless() *load.Trial {
	flat := trend.Regression{Samples: 1000, SpanSeconds: 1200, Slope: 0.001, SlopeLowerBound: -0.001, SlopeUpperBound: 0.003, DegreesOfFreedom: 300, HasConfidenceInterval: true}
	return &load.Trial{
		Load:         load.Load{Rate: 8000, Duration: 30 * time.Minute},
		AchievedRate: 8000, Writes: 8000 * 1800, DrainTime: time.Second,
		Links: []load.LinkStats{{
			Name: "us → eu", Lag: trend.Series{Regression: flat},
			VisibilityLag: meter.Distribution{Count: 1000, P50: 60 * time.Millisecond, P99: 120 * time.Millisecond},
		}},
		Processes: []load.ProcessUsage{
			{Name: "region-us", RSS: trend.Series{Summary: trend.Summary{Count: 1000, Median: 200e6, Max: 250e6}, Regression: flat}},
			{Name: "postgres-us", RSS: trend.Series{Summary: trend.Summary{Count: 1000, Median: 900e6, Max: 900e6}}},
		},
	}
}

func recordOf(t *load.Trial) *report.Record { return buildRecord(t, 300e6, "") }

func TestClaims(t *testing.T) {
	reporttest.WantFailedClaims(t, recordOf(flawless()))
	reporttest.WantFailedClaims(t, buildRecord(flawless(), 300e6, "they differ"), "all regions converge")
	for want, spoil := range map[string]func(*load.Trial){
		"every write is acknowledged":                                 func(t *load.Trial) { t.Failed = 1 },
		"98 % of 8000 writes/s are acknowledged":                      func(t *load.Trial) { t.AchievedRate = 7800 },
		"the lag of no link rises":                                    func(t *load.Trial) { t.Links[0].Lag.Regression.SlopeLowerBound = 0.0001 },
		"writes are visible elsewhere within 1 s (p50) and 3 s (p99)": func(t *load.Trial) { t.Links[0].VisibilityLag.P99 = 3 * time.Second },
		"all regions have all 2 s after the load":                     func(t *load.Trial) { t.DrainTime = -1 },
		"the memory of no region rises by more than 5 %":              func(t *load.Trial) { t.Processes[0].RSS.Regression.Slope = 1e4 },
		"a region takes at most 300 MB":                               func(t *load.Trial) { t.Processes[0].RSS.Summary.Max = 301e6 },
	} {
		found := flawless()
		spoil(found)
		reporttest.WantFailedClaims(t, recordOf(found), want)
	}
}

// What was not measured holds no claim.
func TestClaims_OfNothingAreBroken(t *testing.T) {
	reporttest.WantAllClaimsFailed(t, buildRecord(&load.Trial{
		Load: flawless().Load, DrainTime: -1, Processes: []load.ProcessUsage{{Name: "region-us"}},
	}, 300e6, "they were not compared"))
}
