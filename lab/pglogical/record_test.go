package pglogical

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/trend"
)

// flat and growing are measurements of a system that keeps up, and of one that does not.
func flat(system string, clients int, rate float64) *measurement {
	return &measurement{System: system, Trial: load.Trial{
		Load: load.Load{RowsPerRequest: 1, Connections: clients}, AchievedRate: rate, DrainTime: time.Second,
		Links: []load.LinkStats{{Lag: trend.Series{Regression: trend.Regression{HasConfidenceInterval: true, SlopeLowerBound: -1, SlopeUpperBound: 1, DegreesOfFreedom: 100}}}},
	}}
}

func growing(system string, clients int, rate float64) *measurement {
	m := flat(system, clients, rate)
	m.Links[0].Lag.Regression.SlopeLowerBound = 0.1
	return m
}

func TestChoose_TheMostThatIsFlat(t *testing.T) {
	slow := flat("a", 64, 9000)
	slow.DrainTime = 3 * time.Second
	for want, tried := range map[int][]*measurement{
		16: {flat("a", 8, 5000), flat("a", 16, 6000), growing("a", 32, 8000), slow},
		32: {growing("a", 16, 6000), growing("a", 32, 8000)},
		8:  {growing("a", 4, 9000), flat("a", 8, 1)},
	} {
		if got := bestMeasurement(tried).Load.Connections; got != want {
			t.Errorf("chose %d clients, want %d", got, want)
		}
	}
}

// in has measurements made in a round.
func in(round int, all ...*measurement) []*measurement {
	for i := range all {
		all[i].Round = round
	}
	return all
}

// What keeps up counts. A round without it counts for the peer, at its slowest, and not
// for Pangea.
func TestComparison_FavoursThePeer(t *testing.T) {
	c := &comparison{RoundCount: 3, RowsPerBatch: 100, Rounds: slices.Concat(
		in(1, flat(pangeaName, 1, 9000)), in(2, growing(pangeaName, 1, 90000), flat(pangeaName, 1, 8000)), in(3, growing(pangeaName, 1, 90000), growing(pangeaName, 1, 7000)),
		in(1, flat(baselineName, 1, 4000)), in(2, growing(baselineName, 1, 4500), growing(baselineName, 1, 4250)), in(3, growing(baselineName, 1, 5100), flat(baselineName, 1, 4600)),
	)}
	if got := c.throughputRatio(1); got != 2 {
		t.Errorf("got a ratio of %v, want 8500 to 4250", got)
	}
	if got := c.throughputRatio(100); got != 0 {
		t.Errorf("got a ratio of %v of nothing", got)
	}
	claims := c.buildRecord().Assertions
	if !claims[0].Passed || !strings.Contains(claims[0].Observed, "2.00") || claims[1].Passed {
		t.Errorf("got %+v, want 2.00, and the second broken by the round in which nothing is flat", claims[:2])
	}
}

// Everyday claims compare the medians of both systems.
func TestComparison_EverydayRates(t *testing.T) {
	c := &comparison{}
	for round, cpu := range []time.Duration{3, 1, 2} {
		for _, rate := range typicalWriteRates {
			c.TypicalRateResults = append(c.TypicalRateResults,
				&fixedRateResult{System: pangeaName, Round: round, Rate: rate, Writes: 1000, CPU: cpu * time.Second, P99: 4 * time.Millisecond},
				&fixedRateResult{System: baselineName, Round: round, Rate: rate, Writes: 1000, CPU: time.Duration(rate/100+1) * time.Second, P99: 4 * time.Millisecond})
		}
	}
	var held []string
	for _, claim := range c.buildRecord().Assertions {
		if claim.Passed {
			held = append(held, claim.Observed)
		}
	}
	if want := []string{"0 are not", "0 are not", "0.33 times", "1.00 times", "0 are not", "1.00 times", "0 are not", "1.00 times"}; !slices.Equal(held, want) {
		t.Errorf("held: %v, want %v: at 50 writes/s the cost is 2 to 1", held, want)
	}
}
