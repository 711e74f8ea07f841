package lag

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/trend"
)

// step is one at which a link shows writes that late, with a lag that rises by so much
// in each second.
func step(offered, achieved float64, visible time.Duration, slope float64) *load.Trial {
	line := trend.Regression{Samples: 30, SpanSeconds: 20, Slope: slope, SlopeLowerBound: slope - 0.001, SlopeUpperBound: slope + 0.001, HasConfidenceInterval: true}
	return &load.Trial{
		Load: load.Load{Rate: offered, Duration: time.Second}, AchievedRate: achieved, Writes: 1000, DrainTime: time.Second,
		Links: []load.LinkStats{{
			Name: "us → eu", OneWayDelay: 40 * time.Millisecond, Lag: trend.Series{Regression: line, Summary: trend.Summary{Median: 0.05}},
			VisibilityLag: meter.Distribution{Count: 100, P50: visible, P99: 2 * visible},
		}},
	}
}

func TestKnee(t *testing.T) {
	const link = "us → eu"
	base, late, slow := 50*time.Millisecond, 101*time.Millisecond, step(3000, 2990, 50*time.Millisecond, 0)
	slow.DrainTime = 3 * time.Second
	chance := step(3000, 2990, base, 0.01)
	chance.Links[0].Lag.Regression.SlopeLowerBound = -0.001
	stuck := step(3000, 2990, base, 0)
	stuck.DrainTime = -1
	unseen := step(3000, 2990, base, 0)
	unseen.Links[0].VisibilityLag.Count = 0
	for name, c := range map[string]struct {
		third *load.Trial
		grew  bool
	}{
		"flat":                     {step(3000, 2990, 99*time.Millisecond, 0), false},
		"rises, as chance has it":  {chance, false},
		"rises by very little":     {step(3000, 2990, base, 0.0024), false},
		"rises":                    {step(3000, 2990, base, 0.01), true},
		"shows writes late":        {step(3000, 2990, late, 0), true},
		"drains late":              {slow, true},
		"never drains":             {stuck, true},
		"nobody saw a write there": {unseen, true},
		"is not there":             {&load.Trial{AchievedRate: 2990}, true},
	} {
		r := trialsAtRisingRates{step(1000, 990, base, 0), step(2000, 1990, base, 0), c.third}
		want := 1990.0
		if !c.grew {
			want = 2990
		}
		if rate, grew := r.maxRateBeforeLag(link); rate != want || grew != c.grew {
			t.Errorf("%s: got a knee at %v, %v; want %v, %v", name, rate, grew, want, c.grew)
		}
	}
	at := trialsAtRisingRates{step(1000, 990, base, 0.01)}
	if rate, grew := at.maxRateBeforeLag(link); rate != 0 || !grew {
		t.Errorf("it grows at once: got %v, %v", rate, grew)
	}
}

// A round that was cut short has fewer steps; the one without a pace is the last.
func TestByRate(t *testing.T) {
	rounds := []trialsAtRisingRates{
		{step(1000, 990, 1, 0), step(unlimitedRate, 5000, 1, 0)},
		{step(1000, 991, 1, 0), step(2000, 1990, 1, 0), step(unlimitedRate, 5001, 1, 0)},
	}
	levels := groupByRate(rounds)
	if len(levels) != 3 || levels[0][0].Load.Rate != 1000 || levels[1][0].Load.Rate != 2000 || levels[2][0].Load.Rate != unlimitedRate {
		t.Fatalf("got %+v", levels)
	}
	for i, want := range []int{2, 1, 2} {
		if got := len(levels[i]); got != want {
			t.Errorf("level %d: %d steps, want %d", i, got, want)
		}
	}
	r := buildRecord(rounds, "")
	if err := r.Err(); err != nil || len(r.Charts) != 4 || len(r.Tables[1].Rows) != 3 {
		t.Errorf("got %v, %d charts and %v", err, len(r.Charts), r.Tables[1].Rows)
	}
	rounds[1][0].Failed = 1
	if err := buildRecord(rounds, "").Err(); err == nil {
		t.Error("a write was not acknowledged, and no claim is broken")
	}
}
