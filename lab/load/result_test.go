package load

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/lab/trend"
	"github.com/pangea-db/pangea/region/topology"
)

// A request of a batch is as many writes as it has rows.
func TestLoad_RateIsOfWrites(t *testing.T) {
	for rows, want := range map[int]string{1: "100", 50: "2"} {
		arguments := Load{Rate: 300, RowsPerRequest: rows}.wrkArguments(0, make([]topology.Region, 3), "")
		if got := arguments[len(arguments)-2]; got != want {
			t.Errorf("%d rows: %v requests/s to each of 3 regions, want %v", rows, got, want)
		}
	}
}

// Regions close connections that are not used.
func TestLoad_SlowOnesUseFewConnections(t *testing.T) {
	for rate, want := range map[float64]string{0: "256", 1: "1", 60: "40", 3000: "256"} {
		arguments := Load{Rate: rate, RowsPerRequest: 1, Connections: 256}.wrkArguments(0, make([]topology.Region, 3), "")
		if got := arguments[3]; got != want {
			t.Errorf("%v writes/s to 3 regions: %s connections to each, want %s", rate, got, want)
		}
	}
}

func TestTrial_Rising(t *testing.T) {
	line := func(from string, low float64, known bool) LinkStats {
		return LinkStats{Name: from, Lag: trend.Series{Regression: trend.Regression{HasConfidenceInterval: known, Slope: 1, SlopeLowerBound: low, SlopeUpperBound: 2 - low, DegreesOfFreedom: 100}}}
	}
	flat, steep, barely, unknown := line("us", -0.1, true), line("eu", 0.9, true), line("eu", 0.1, true), line("eu", 0, false)
	uncertain := flat
	uncertain.Lag.Regression.SpanSeconds = 60
	for name, c := range map[string]struct {
		links []LinkStats
		want  int
	}{
		"flat":                             {[]LinkStats{flat, flat}, 0},
		"one rises":                        {[]LinkStats{flat, steep}, 1},
		"one would rise alone":             {[]LinkStats{barely}, 1},
		"but may by chance, one among two": {[]LinkStats{flat, barely}, 0},
		"uncertain, but by a minute":       {[]LinkStats{flat, uncertain}, 1},
		"unknown":                          {[]LinkStats{flat, unknown}, 1},
	} {
		if got := (&Trial{Links: c.links}).LinksWithRisingLag(); len(got) != c.want {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestTrial_Drained(t *testing.T) {
	for drain, want := range map[time.Duration]bool{time.Second: true, 3 * time.Second: false, -1: false} {
		if got := (&Trial{DrainTime: drain}).DrainedInTime(); got != want {
			t.Errorf("after %v: %v", drain, got)
		}
	}
	if got := (&Trial{DrainTime: -1}).FormatDrainTime(); got != "never" {
		t.Errorf("got %q", got)
	}
}
