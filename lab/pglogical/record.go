package pglogical

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

// comparison holds the results of the benchmark on one network.
type comparison struct {
	SimulatedLinks     bool               `json:"links"`
	UniformKeys        bool               `json:"uniform_keys"`
	Duration           time.Duration      `json:"duration_ns"` // duration of one measurement
	RowsPerBatch       int                `json:"batch"`
	RoundCount         int                `json:"wanted"` // number of rounds requested
	Search             []*measurement     `json:"search"`
	Rounds             []*measurement     `json:"rounds"`
	TypicalRateResults []*fixedRateResult `json:"everyday"`
}

// The names of the systems.
const pangeaName, baselineName = "Pangea", "pglogical"

// targetRatio returns the throughput that Pangea must reach under l as a multiple of pglogical's, or 0 if there is no target.
func targetRatio(l load.Load) float64 {
	if l.RowsPerRequest > 1 {
		return 2
	}
	return map[int]float64{1: 0.4, 4: 0.6, 16: 1.2, 64: 2}[l.Connections]
}

const setupDescription = `Pangea is compared with a mesh of Postgres servers that replicate with pglogical (last_update_wins). Both have the same Postgres and settings,
to which the mesh adds what logical replication needs. Its subscribers commit without waiting for their disks, and Pangea's regions wait. The systems take turns,
and each starts empty and alone on the machine. Keys are %s over %d. Figures are the median and range of the rounds.

**The comparison with direct connections is the fair one.** Simulated links add the round trips below, but toxiproxy then takes CPU time from the system under test
for every message, which a real network does not. Neither system waits for a link before it acknowledges a write. The same targets apply to both networks.

`

const closedLoopDescription = `Both systems get the same number of clients in every region for %v, and each client waits for its response (closed loop).
wrk sends half increments and half profile writes to Pangea's regions over HTTP. pgbench sends upserts to the mesh over Unix sockets.
Pangea ships increments without delay, and earlier profile writes with them. A batch is one request of profile writes to /batch, or one statement. Latencies are of whole requests in the slowest region.

Writes/s are those acknowledged in all regions. Replicated/s also counts the time until every region had them.
Replication has kept up if it ended within %v of the load,
and the slope of the lag in the last two thirds of the load is not above 0 within its 95 %% interval. Otherwise the rate may not be sustainable.
Batches run alone, without the probe of lag, because Pangea slows them down while single writes arrive.`

const typicalRatesDescription = `One client sends single upserts to all regions in turn, on a fixed schedule (open loop), for %v at each rate.`

// network says how the regions were connected.
func (c *comparison) network() string {
	if c.SimulatedLinks {
		return "with simulated links"
	}
	return "with direct connections"
}

// keyDistribution says how the keys were drawn.
func (c *comparison) keyDistribution() string {
	if c.UniformKeys {
		return "uniform"
	}
	return fmt.Sprintf("Zipf %g", load.ZipfExponent)
}

// buildRecord returns one record of the comparisons on all networks.
func buildRecord(all ...*comparison) *report.Record {
	r := &report.Record{Title: "Throughput against pglogical", RawData: all}
	method := fmt.Sprintf(closedLoopDescription, all[0].Duration, load.MaxDrainTime)
	if len(all[0].TypicalRateResults) > 0 {
		r.Name, r.Title = "everyday", "CPU time and latency against pglogical, at fixed rates"
		method = fmt.Sprintf(typicalRatesDescription, all[0].Duration/time.Duration(len(typicalWriteRates)))
	}
	r.Description = fmt.Sprintf(setupDescription, all[0].keyDistribution(), load.DefaultKeyCount) + method
	for _, c := range all {
		part := c.buildPart()
		for _, claim := range part.Assertions {
			claim.Text = c.network() + ", " + claim.Text
			r.Assertions = append(r.Assertions, claim)
		}
		r.Tables, r.Charts = append(r.Tables, part.Tables...), append(r.Charts, part.Charts...)
		r.AcknowledgedWrites += part.AcknowledgedWrites
	}
	return r
}

// buildPart returns the claims, tables and charts of one network.
func (c *comparison) buildPart() *report.Record {
	r := &report.Record{}
	for _, m := range slices.Concat(c.Search, c.Rounds) {
		if m.System == pangeaName {
			r.AcknowledgedWrites += m.Writes
		}
	}
	for _, d := range c.TypicalRateResults {
		if d.System == pangeaName {
			r.AcknowledgedWrites += uint64(d.Writes) //nolint:gosec // a count is never negative
		}
	}
	if len(c.TypicalRateResults) > 0 {
		r.Tables = []report.Table{c.typicalRatesTable(r)}
		return r
	}
	r.Tables = []report.Table{c.clientsTable(r), c.latencyLimitTable(), c.cpuTable()}
	r.Charts = []report.Chart{
		c.chart("Throughput", report.Axis{Label: "writes/s"}, (*measurement).Rate),
		c.chart("p99 of a write", report.Axis{Label: "ms", LogScale: true}, (*measurement).p99Millis),
	}
	c.assertReplicated(r)
	return r
}

// roundsByLoad returns the named system's measurements, grouped by load in the order of a turn.
func (c *comparison) roundsByLoad(name string) [][]*measurement {
	own := slices.DeleteFunc(slices.Clone(c.Rounds), func(m *measurement) bool { return m.System != name })
	groups := make([][]*measurement, len(own)/c.RoundCount)
	for i, m := range own {
		groups[i%len(groups)] = append(groups[i%len(groups)], m)
	}
	return groups
}

// clientsTable compares the systems under each load, and adds the claims about their ratios to r.
func (c *comparison) clientsTable(r *report.Record) report.Table {
	t := report.Table{
		Caption: "Throughput and latency " + c.network() + ".",
		Header:  []string{"clients per region", "system", "writes/s", "replicated/s", "p50 ms", "p99 ms", "replication kept up", "failed"},
	}
	baseline := c.roundsByLoad(baselineName)
	for i, rounds := range c.roundsByLoad(pangeaName) {
		l := rounds[0].Load
		label := loadLabel(l)
		ratio := addLoadRow(&t, label, rounds) / addLoadRow(&t, label, baseline[i])
		cell := fmt.Sprintf("%.2f", ratio)
		if target := targetRatio(l); target > 0 {
			r.AssertSpeed(ratio >= target, fmt.Sprintf("clients per region %s: Pangea has at least %g times the throughput of %s", label, target, baselineName), "%s times", cell)
			cell += fmt.Sprintf(" (target %g)", target)
		}
		t.Add("", "ratio", cell, fmt.Sprintf("%.2f", replicatedRates(rounds).Median/replicatedRates(baseline[i]).Median))
	}
	return t
}

func replicatedRates(rounds []*measurement) trend.Summary {
	return trend.SummariseBy(rounds, (*measurement).replicatedRate)
}

func loadLabel(l load.Load) string {
	if l.RowsPerRequest > 1 {
		return fmt.Sprintf("%d, in batches of %d", l.Connections, l.RowsPerRequest)
	}
	return fmt.Sprint(l.Connections)
}

// addLoadRow adds the rounds of one system under one load to t, and returns their median rate.
func addLoadRow(t *report.Table, label string, rounds []*measurement) float64 {
	flat, failed := 0, uint64(0)
	for _, m := range rounds {
		if failed += m.Failed; m.replicationKeptUp() {
			flat++
		}
	}
	keptUp := fmt.Sprintf("%d of %d", flat, len(rounds))
	if rounds[0].Load.RowsPerRequest > 1 {
		keptUp = "see replicated/s"
	}
	rate := trend.SummariseBy(rounds, (*measurement).Rate)
	t.Add(label, rounds[0].System, rate.FormatRange("%.0f"), replicatedRates(rounds).FormatRange("%.0f"), trend.SummariseBy(rounds, (*measurement).p50Millis).FormatRange("%.1f"),
		trend.SummariseBy(rounds, (*measurement).p99Millis).FormatRange("%.1f"), keptUp, failed)
	return rate.Median
}

// latencyLimitTable shows each system's highest rate of single writes within the latencyLimit.
func (c *comparison) latencyLimitTable() report.Table {
	t := report.Table{
		Caption: fmt.Sprintf("The highest rate of single writes %s and a p99 below %v, at these client counts and up to %d more between them; 0 if there is none.", c.network(), latencyLimit, bisectionSteps),
		Header:  []string{"system", "writes/s", "clients per region, by round"},
	}
	for _, name := range []string{pangeaName, baselineName} {
		rates, clients := make([]float64, c.RoundCount), slices.Repeat([]string{"none"}, c.RoundCount)
		for _, m := range slices.Concat(c.Rounds, c.Search) {
			if i := m.Round - 1; m.System == name && m.Load.RowsPerRequest == 1 && m.withinLatencyLimit() && m.Rate() > rates[i] {
				rates[i], clients[i] = m.Rate(), fmt.Sprint(m.Load.Connections)
			}
		}
		t.Add(name, trend.Summarise(rates).FormatRange("%.0f"), strings.Join(clients, ", "))
	}
	return t
}

// chart plots the median of a figure of single writes against the number of clients.
func (c *comparison) chart(title string, y report.Axis, figure func(*measurement) float64) report.Chart {
	chart := report.Chart{Title: title + " " + c.network(), X: report.Axis{Label: "clients per region", LogScale: true}, Y: y}
	for _, name := range []string{pangeaName, baselineName} {
		single := slices.DeleteFunc(c.roundsByLoad(name), func(rounds []*measurement) bool { return rounds[0].Load.RowsPerRequest > 1 })
		curve := report.CurveOf(name, single, func(rounds []*measurement) (x, y float64) {
			return float64(rounds[0].Load.Connections), trend.SummariseBy(rounds, figure).Median
		})
		curve.ShowPoints = true
		chart.Curves = append(chart.Curves, curve)
	}
	return chart
}

// assertReplicated adds the claims that Pangea acknowledged and replicated all writes, and that the mesh replicated
// too. A mesh that stops replicating is several times as fast, and no fair baseline.
func (c *comparison) assertReplicated(r *report.Record) {
	late, stalled, failed, differing := 0, 0, map[string]uint64{}, map[string]int{}
	for _, m := range slices.Concat(c.Rounds, c.Search) {
		failed[m.System] += m.Failed
		differing[m.System] += m.DifferingKeys
		if m.System == pangeaName && !m.DrainedInTime() {
			late++
		} else if m.System == baselineName && m.DrainTime < 0 {
			stalled++
		}
	}
	r.AssertTiming(stalled == 0, baselineName+" finishes replicating after each load", "%d loads timed out", stalled)
	r.AssertSpeed(late == 0, fmt.Sprintf("all regions of Pangea have all writes %v after each load", load.MaxDrainTime), "%d loads took longer", late)
	load.AssertNoFailures(r, failed[pangeaName])
	r.Assert(differing[pangeaName] == 0, "no key of Pangea differs in the end", "%d keys; %d of %s", differing[pangeaName], differing[baselineName], baselineName)
}
