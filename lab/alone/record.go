package alone

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
	"github.com/pangea-db/pangea/region/topology"
)

// The targets for the p99 of local operations, in ms.
const readTarget, writeTarget = 10.0, 15.0

func (s *step) way() string {
	if s.Routed {
		return "by the router"
	}
	return "straight"
}

func (s *step) String() string {
	if s.Round == 0 {
		return "warmed up"
	}
	return fmt.Sprintf("round %d, %.0f writes/s, %s: p99 of reads %.1f ms, of writes %.1f ms", s.Round, s.Rate, s.way(), s.readP99(), s.writeP99())
}

func (s *step) readP50() float64  { return 1000 * s.Load.Reads.P50.Seconds() }
func (s *step) readP99() float64  { return 1000 * s.Load.Reads.P99.Seconds() }
func (s *step) writeP50() float64 { return 1000 * s.Load.Writes.P50.Seconds() }
func (s *step) writeP99() float64 { return 1000 * s.Load.Writes.P99.Seconds() }

// record sums up the steps. doubt is what whyNoPeers said after them.
func record(world *topology.Topology, steps []*step, doubt string) *report.Record {
	name, cases := measured(world).Name, byCase(steps)
	r := &report.Record{
		Title: "A region with a machine of its own",
		About: fmt.Sprintf("%s runs with its database and its router. The logs of its peers, recorded before, are played to it through the links. "+
			"Each of the %d regions takes an equal share of the world's writes, of all classes but handles, texts and stock; the clients of %[1]s send "+
			"as many reads as writes. Each step lasts %[3]v, and times count from when an operation was due. Clients, players and links "+
			"still share the machine. The region and its clients had priority over the others: %[4]s.",
			name, len(world.Regions), steps[0].Duration, report.Yes(steps[0].First)),
		Tables:  []report.Table{latencies(cases), costs(name, cases)},
		Figures: steps,
	}
	var failed, all uint64
	var drain time.Duration
	for _, s := range steps {
		r.Writes += s.Load.Writes.OK
		failed, all, drain = failed+s.Load.Total.Count-s.Load.Total.OK, all+s.Load.Total.Count, max(drain, s.Drain)
	}
	for _, rounds := range cases {
		reads, writes := trend.Of(rounds, (*step).readP99), trend.Of(rounds, (*step).writeP99)
		r.Of(fmt.Sprintf("%.0f writes/s, %s: ", rounds[0].Rate, rounds[0].way())).Headline().ClaimOfSpeed(
			reads.Median < readTarget && writes.Median < writeTarget,
			fmt.Sprintf("the p99 of local reads is below %g ms, and that of local writes below %g ms", readTarget, writeTarget),
			"%.1f and %.1f ms", reads.Median, writes.Median)
	}
	r.Claim(failed == 0 && all > 0, "every operation succeeds", "%d of %d did not", failed, all)
	r.ClaimOfSpeed(drain < time.Second, "the region keeps up with the played logs", "it had applied all %s s after a step, at most", report.Seconds(drain))
	r.Claim(doubt == "", "the region takes the players for its peers", "%s", cmp.Or(doubt, "they acknowledge a write with X-Ack: all, and no handles have moved"))
	return r
}

// byCase groups the rounds of each rate and way.
func byCase(steps []*step) (cases [][]*step) {
	for _, s := range steps {
		i := slices.IndexFunc(cases, func(c []*step) bool { return c[0].Rate == s.Rate && c[0].Routed == s.Routed })
		if i < 0 {
			i, cases = len(cases), append(cases, nil)
		}
		cases[i] = append(cases[i], s)
	}
	return cases
}

func latencies(cases [][]*step) report.Table {
	t := report.Table{
		Caption: "Time to answer in ms: the median of the rounds (and their spread).",
		Header:  []string{"writes/s of the world", "way", "own writes/s", "played events/s", "read p50", "read p99", "write p50", "write p99"},
	}
	own := func(s *step) float64 { return s.Load.Writes.PerSecond }
	played := func(s *step) float64 { return float64(s.Played) / s.Duration.Seconds() }
	for _, rounds := range cases {
		median := func(format string, figure func(*step) float64) string {
			return fmt.Sprintf(format, trend.Of(rounds, figure).Median)
		}
		t.Add(fmt.Sprintf("%.0f", rounds[0].Rate), rounds[0].way(), median("%.0f", own), median("%.0f", played),
			median("%.1f", (*step).readP50), trend.Of(rounds, (*step).readP99).Spread("%.1f"),
			median("%.1f", (*step).writeP50), trend.Of(rounds, (*step).writeP99).Spread("%.1f"))
	}
	return t
}

func costs(region string, cases [][]*step) report.Table {
	parts := append(partsOf(region), clients, playing, "toxiproxy", meter.Stolen)
	t := report.Table{
		Caption: "Processors that each process keeps busy: the median of the rounds. Stolen: by other virtual machines of the host.",
		Header:  append([]string{"writes/s of the world", "way"}, parts...),
	}
	for _, rounds := range cases {
		var cores []string
		for _, part := range parts {
			used := trend.Of(rounds, func(s *step) float64 { return s.CPU[part].Seconds() / s.Took.Seconds() })
			cores = append(cores, fmt.Sprintf("%.2f", used.Median))
		}
		t.Add(fmt.Sprintf("%.0f", rounds[0].Rate), rounds[0].way(), cores)
	}
	return t
}
