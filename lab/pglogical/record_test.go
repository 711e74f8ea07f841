package pglogical

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/tests/kit/reporttest"
)

func measured(system string, round, clients int, rate float64, p99Millis int) *measurement {
	return &measurement{System: system, Round: round, Trial: load.Trial{
		P99:  time.Duration(p99Millis) * time.Millisecond,
		Load: load.Load{RowsPerRequest: 1, Connections: clients}, AchievedRate: rate, Writes: 1,
	}}
}

func TestNextClientCount_BisectsAtTheLatencyLimit(t *testing.T) {
	for _, c := range []struct {
		p99ByClients map[int]int
		want         int
	}{
		{map[int]int{1: 2, 4: 9, 16: 20, 64: 50}, 8},
		{map[int]int{4: 9, 8: 15, 16: 20}, 6},
		{map[int]int{4: 30, 16: 14, 64: 50}, 32},
		{map[int]int{1: 2, 2: 20}, 0},
		{map[int]int{4: 20, 16: 30}, 0},
		{map[int]int{4: 2, 16: 3}, 0},
	} {
		var tried []*measurement
		for clients, p99 := range c.p99ByClients {
			tried = append(tried, measured(pangeaName, 1, clients, 1, p99))
		}
		if got := nextClientCount(tried); got != c.want {
			t.Errorf("%v: got %d, want %d", c.p99ByClients, got, c.want)
		}
	}
}

func TestComparison_AtEqualClientCounts(t *testing.T) {
	c := &comparison{RoundCount: 2, Search: []*measurement{measured(pangeaName, 2, 2, 800, 14)}, Rounds: []*measurement{
		measured(pangeaName, 1, 1, 400, 5), measured(pangeaName, 1, 4, 1000, 20),
		measured(baselineName, 1, 1, 1000, 15), measured(baselineName, 1, 4, 2000, 20),
		measured(baselineName, 2, 1, 1000, 1), measured(baselineName, 2, 4, 2000, 9),
		measured(pangeaName, 2, 1, 600, 5), measured(pangeaName, 2, 4, 1200, 20),
	}}
	r := buildRecord(c)
	if missed := r.FailedAssertions(); len(missed) != 1 || missed[0].Observed != "0.55 times" {
		t.Errorf("got %+v, want only the target at 4 clients missed", missed)
	}
	want := [][]string{{pangeaName, "600 (400 to 800)", "1, 2"}, {baselineName, "1000 (0 to 2000)", "none, 4"}}
	if got := r.Tables[1].Rows; !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("got the highest rates %q, want %q", got, want)
	}
	if got := r.Charts[0].Curves[0].Points; len(got) != 2 || got[1].X != 4 || got[1].Y != 1100 {
		t.Errorf("got the curve %v, want it to end at 4 clients and 1100 writes/s", got)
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
	for _, claim := range buildRecord(c).Assertions {
		if claim.Passed {
			held = append(held, claim.Observed)
		}
	}
	if want := []string{"0 are not", "0 are not", "0.33 times", "1.00 times", "0 are not", "1.00 times", "0 are not", "1.00 times"}; !slices.Equal(held, want) {
		t.Errorf("held: %v, want %v: at 50 writes/s the cost is 2 to 1", held, want)
	}
}

func TestComparison_NeedsAMeshThatReplicates(t *testing.T) {
	mesh := measured(baselineName, 1, 1, 500, 1)
	mesh.DrainTime = -1
	r := buildRecord(&comparison{RoundCount: 1, Rounds: []*measurement{measured(pangeaName, 1, 1, 300, 1), mesh}})
	reporttest.WantFailedClaims(t, r, "with direct connections, pglogical finishes replicating after each load")
}

func TestComparison_ShowsBothNetworks(t *testing.T) {
	on := func(links bool, meshRate float64) *comparison {
		mesh := measured(baselineName, 1, 1, meshRate, 1)
		mesh.Writes, mesh.TotalTime, mesh.DrainTime = 1000, 4*time.Second, 3*time.Second
		mesh.CPU = map[string]time.Duration{"postgres": 300 * time.Millisecond, "toxiproxy": 200 * time.Millisecond}
		return &comparison{SimulatedLinks: links, RoundCount: 1, Rounds: []*measurement{measured(pangeaName, 1, 1, 300, 1), mesh}}
	}
	r := buildRecord(on(false, 1000), on(true, 500))
	reporttest.WantFailedClaims(t, r, "with direct connections, clients per region 1: Pangea has at least 0.4 times the throughput of pglogical")
	if got := r.Tables[0].Rows[1]; !strings.HasPrefix(got[3], "250") || got[6] != "0 of 1" {
		t.Errorf("got %q, want 250 replicated writes/s that did not keep up", got)
	}
	if got, want := r.Tables[5].Rows[1][2:], []string{"500", "300", "0", "200", "0"}; !slices.Equal(got, want) {
		t.Errorf("got the CPU times %q, want %q", got, want)
	}
}
