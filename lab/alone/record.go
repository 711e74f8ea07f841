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

func (s *step) routeName() string {
	if s.Routed {
		return "by the router"
	}
	return "straight"
}

func (s *step) String() string {
	if s.Round == 0 {
		return "warmed up"
	}
	return fmt.Sprintf("round %d, %.0f writes/s, %s: p99 of reads %.1f ms, of writes %.1f ms", s.Round, s.Rate, s.routeName(), s.readP99(), s.writeP99())
}

func (s *step) readP50() float64  { return 1000 * s.Load.Reads.P50.Seconds() }
func (s *step) readP99() float64  { return 1000 * s.Load.Reads.P99.Seconds() }
func (s *step) writeP50() float64 { return 1000 * s.Load.Writes.P50.Seconds() }
func (s *step) writeP99() float64 { return 1000 * s.Load.Writes.P99.Seconds() }

// buildRecord returns the experiment's result record for the measured steps. The argument trouble says why the region
// did not treat the fake peers as healthy at the end; it is empty if the region did.
func buildRecord(world *topology.Topology, steps []*step, trouble string) *report.Record {
	name, cases := regionUnderTest(world).Name, groupByCase(steps)
	r := &report.Record{
		Title: "A region with a machine of its own",
		Description: fmt.Sprintf("%s runs with its database and its router. The logs of its peers, recorded before, are played to it. "+
			"Each of the %d regions takes an equal share of the world's writes, of all classes but handles, texts and stock; the clients of %[1]s send "+
			"as many reads as writes. Each step lasts %[3]v, and times count from when an operation was due. The database begins empty, with recycled "+
			"WAL segments; logs are not trimmed before retention.log_age. Clients, players and links share the machine. "+
			"The region and its clients had scheduling priority: %[4]s.",
			name, len(world.Regions), steps[0].Duration, report.YesNo(!slices.ContainsFunc(steps, func(s *step) bool { return !s.Priority }))),
		Tables:  []report.Table{latencyTable(cases), throughputTable(cases), cpuTable(name, cases)},
		Figures: steps,
	}
	for _, rounds := range cases {
		reads, writes := trend.SummariseBy(rounds, (*step).readP99), trend.SummariseBy(rounds, (*step).writeP99)
		r.Group(fmt.Sprintf("%.0f writes/s, %s: ", rounds[0].Rate, rounds[0].routeName())).Headline().ClaimTiming(
			reads.Median < readTarget && writes.Median < writeTarget,
			fmt.Sprintf("the p99 of local reads is below %g ms, and that of local writes below %g ms", readTarget, writeTarget),
			"%.1f and %.1f ms", reads.Median, writes.Median)
	}
	claimLoad(r, steps)
	r.Claim(trouble == "", "the region accepts the players as its peers", "%s", cmp.Or(trouble, "they acknowledge a write with X-Ack: all, and no handles have moved"))
	return r
}

// claimLoad asserts that the region handled the full nominal load, and handled it on time.
func claimLoad(r *report.Record, steps []*step) {
	var failed, all uint64
	var late time.Duration
	share, visible := 1.0, 0.0
	for _, s := range steps {
		r.Writes += s.Load.Writes.SuccessCount
		failed, all = failed+s.Load.Total.Count-s.Load.Total.SuccessCount, all+s.Load.Total.Count
		share = min(share, (float64(s.Load.Writes.SuccessCount)+float64(s.Playback.Events))/(s.Rate*s.Duration.Seconds()))
		late, visible = max(late, s.Playback.DelayP99), max(visible, s.Metrics.VisibilityP99)
	}
	r.Claim(failed == 0 && all > 0, "every operation succeeds", "%d of %d failed", failed, all)
	r.Claim(share > 0.9, "own writes and played events add up to the rate", "to %.0f %% at least; a write that changes nothing has no event", 100*share)
	r.ClaimTiming(late < 100*time.Millisecond, "the players keep the recorded pace", "the p99 of their delay is %s ms at most", report.Milliseconds(late))
	r.ClaimTiming(visible < 1, "the region shows played writes within 1 s (p99)", "%.2f s at most", visible)
}

// groupByCase groups the steps that have the same rate and the same route (direct or through the router).
func groupByCase(steps []*step) (cases [][]*step) {
	for _, s := range steps {
		i := slices.IndexFunc(cases, func(c []*step) bool { return c[0].Rate == s.Rate && c[0].Routed == s.Routed })
		if i < 0 {
			i, cases = len(cases), append(cases, nil)
		}
		cases[i] = append(cases[i], s)
	}
	return cases
}

// column defines a column of a result table: its heading, and how to extract and format a value from a load step.
type column struct {
	name, format string
	value        func(*step) float64
	showRange    bool
}

// table returns a table with one row for each combination of rate and route in cases. Each cell is the median over all
// rounds.
func table(caption string, cases [][]*step, columns ...column) report.Table {
	t := report.Table{Caption: caption, Header: []string{"writes/s of the world", "way"}}
	for _, c := range columns {
		t.Header = append(t.Header, c.name)
	}
	for _, rounds := range cases {
		var cells []string
		for _, c := range columns {
			if figure := trend.SummariseBy(rounds, c.value); c.showRange {
				cells = append(cells, figure.FormatRange(c.format))
			} else {
				cells = append(cells, fmt.Sprintf(c.format, figure.Median))
			}
		}
		t.Add(fmt.Sprintf("%.0f", rounds[0].Rate), rounds[0].routeName(), cells)
	}
	return t
}

func latencyTable(cases [][]*step) report.Table {
	return table("Latency in ms: the median of the rounds (and their spread).", cases,
		column{"read p50", "%.1f", (*step).readP50, false}, column{"read p99", "%.1f", (*step).readP99, true},
		column{"write p50", "%.1f", (*step).writeP50, false}, column{"write p99", "%.1f", (*step).writeP99, true})
}

func throughputTable(cases [][]*step) report.Table {
	rate := func(name string, count func(*step) float64) column {
		return column{name, "%.0f", func(s *step) float64 { return count(s) / s.Duration.Seconds() }, false}
	}
	return table("What the region commits and merges in a second. An entry is a group of writes.", cases,
		rate("own writes", func(s *step) float64 { return float64(s.Load.Writes.SuccessCount) }),
		rate("own entries", func(s *step) float64 { return s.Metrics.Entries }),
		rate("played events", func(s *step) float64 { return float64(s.Playback.Events) }),
		rate("played entries", func(s *step) float64 { return float64(s.Playback.Entries) }))
}

func cpuTable(region string, cases [][]*step) report.Table {
	var columns []column
	for _, part := range append(processesOf(region), clientsProcess, playersProcess, "toxiproxy", meter.StealTimeKey) {
		columns = append(columns, column{part, "%.2f", func(s *step) float64 { return s.CPU[part].Seconds() / s.Elapsed.Seconds() }, false})
	}
	return table("Processors that each process keeps busy, without children that end within a step. Stolen: by other virtual machines of the host.", cases, columns...)
}
