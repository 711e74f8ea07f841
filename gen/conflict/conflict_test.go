package conflict_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/conflict"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestMain(m *testing.M) { regiontest.Main(m) }

func regions(w *regiontest.World) []gen.Endpoint { return gen.RegionEndpoints(w.Topology) }

// fire fires pairs, does what comes between, and checks them.
func fire(t *testing.T, cfg conflict.Config, between ...func()) (*conflict.Runner, []conflict.SentPair, *conflict.Report) {
	t.Helper()
	c, err := conflict.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	shots := c.SendPairs(t.Context())
	for _, do := range between {
		do()
	}
	report, err := c.Check(t.Context(), shots)
	if err != nil {
		t.Fatal(err)
	}
	return c, shots, report
}

// Of concurrent writes a register keeps one, and every other class both. What a client was
// reported falsely is found.
func TestConflict_OnlyARegisterLoses(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{RTT: 200 * time.Millisecond})
	for i, class := range append(workload.MergeableClasses(), workload.Profile) {
		cfg := conflict.Config{Seed: 3, KeyPrefix: fmt.Sprintf("c%d-", i), Class: class, PairCount: 100, PairsPerSecond: 200, Regions: regions(w), ConvergenceTimeout: 30 * time.Second}
		c, _, report := fire(t, cfg)
		want := 0
		if class == workload.Profile {
			want = 100
		}
		if err := report.Err(); err != nil || report.AcknowledgedPairs != 100 || report.PairsWithLostWrite != want {
			t.Errorf("%s: %d of %d pairs lost a write, want %d, %v", class, report.PairsWithLostWrite, report.AcknowledgedPairs, want, err)
		}
		if found, err := c.SelfTest(t.Context()); !found || err != nil {
			t.Errorf("%s: a write that is said to be acknowledged and was never made is not missed: %v", class, err)
		}
		ledger, err := c.OverwritesSinceStart()
		if err != nil || int(ledger.LostWrites()+ledger.CausallySuperseded) != want {
			t.Errorf("%s: the ledgers count %+v, %v, want %d lost", class, ledger, err, want)
		}
	}
}

// A clock that is behind has the older of two writes win: of concurrent ones by any clock,
// and by wall clocks even against who had seen it.
func TestConflict_ClockSkew(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		mode state.ClockMode
		seen bool
		want bool // older writes win
	}{{state.HLC, false, true}, {state.WallClock, false, true}, {state.HLC, true, false}, {state.WallClock, true, true}} {
		t.Run(fmt.Sprint(test.mode, ", seen ", test.seen), func(t *testing.T) {
			t.Parallel()
			w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, AdjustConfig: func(c *node.Config) {
				c.Clock = test.mode
				if c.Region == "eu" {
					c.ClockSkew = -time.Minute
				}
			}})
			cfg := conflict.Config{Seed: 5, KeyPrefix: "s-", Class: workload.Profile, PairCount: 60, PairsPerSecond: 40, Regions: regions(w), ConvergenceTimeout: regiontest.Timeout, CausallyOrdered: test.seen}
			if !test.seen { // the first write is acknowledged, and does not arrive
				cfg.SecondWriteDelay = 3 * time.Second
				w.CutLink(t, "us", "eu", links.BothWays, links.Blackhole)
			}
			_, shots, report := fire(t, cfg, func() { w.HealAll(t) })
			late := 0 // second writes of the region that is behind
			for i := range shots {
				if shots[i].Pair.Writes[1].RegionIndex == 1 && shots[i].IsSequential() && shots[i].BothAcknowledged() {
					late++
				}
			}
			if late == 0 {
				t.Fatal("eu has made no second write")
			}
			if !test.want {
				late = 0
			}
			if len(report.FailedVerdicts) > 0 || report.OlderWriteWins != late {
				t.Errorf("the older write won %d times of %d, want %d; wrong: %v", report.OlderWriteWins, report.SequentialPairs, late, report.FailedVerdicts)
			}
		})
	}
}

// The pairs are the same whatever the class and the rate, and others for another seed.
func TestConflict_PairsFollowFromTheSeed(t *testing.T) {
	pairs := func(cfg conflict.Config) (all []conflict.WritePair) {
		cfg.PairCount, cfg.KeyPrefix = 50, "p-"
		for _, name := range []string{"us", "eu", "ap"} {
			cfg.Regions = append(cfg.Regions, gen.Endpoint{Name: name, URL: "http://127.0.0.1:1"})
		}
		c, err := conflict.New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		for i := range cfg.PairCount {
			all = append(all, c.PairAt(i))
		}
		return all
	}
	one := pairs(conflict.Config{Seed: 1, Class: workload.Profile})
	if two := pairs(conflict.Config{Seed: 1, Class: workload.Tags, PairsPerSecond: 7, SecondWriteDelay: time.Second}); !slices.Equal(one, two) {
		t.Error("another class, rate and gap made other pairs")
	}
	if two := pairs(conflict.Config{Seed: 2}); slices.Equal(one, two) {
		t.Error("another seed made the same pairs")
	}
	for _, p := range pairs(conflict.Config{WriterRegions: []string{"us", "ap"}}) {
		if a, b := p.Writes[0].RegionIndex, p.Writes[1].RegionIndex; a == b || a == 1 || b == 1 {
			t.Errorf("pair %s is of the regions %d and %d, want of 0 and 2", p.Key, a, b)
		}
	}
}

func TestNew_RefusesWhatMakesNoConflict(t *testing.T) {
	world := []gen.Endpoint{{Name: "us", URL: "http://127.0.0.1:1"}, {Name: "eu", URL: "http://127.0.0.1:2"}}
	for want, cfg := range map[string]conflict.Config{
		"a handle has one owner":         {Class: workload.Handle, PairCount: 1, Regions: world},
		"want at least 1":                {Regions: world},
		"more than 0":                    {PairCount: 1, PairsPerSecond: -1, Regions: world},
		"none when the second":           {PairCount: 1, SecondWriteDelay: 1, CausallyOrdered: true, Regions: world},
		"needs 2 regions":                {PairCount: 1, Regions: world[:1]},
		"not each is one of the regions": {PairCount: 1, Regions: world, WriterRegions: []string{"us", "mars"}},
	} {
		if _, err := conflict.New(cfg); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
