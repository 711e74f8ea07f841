package pglogical

import (
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

// comparison holds all results of the benchmark.
type comparison struct {
	Duration           time.Duration      `json:"duration_ns"` // duration of one measurement
	RowsPerBatch       int                `json:"batch"`
	RoundCount         int                `json:"wanted"` // number of rounds requested
	TuningRuns         []*measurement     `json:"search"`
	Rounds             []*measurement     `json:"rounds"`
	TypicalRateResults []*fixedRateResult `json:"everyday"`
}

// The names of the systems.
const pangeaName, baselineName = "Pangea", "pglogical"

// minSpeedup is the throughput that Pangea must sustain, as a multiple of pglogical's.
const minSpeedup = 2

const methodDescription = `Upserts of one row, Zipf %g over %d keys, in all regions at once, as fast as possible:
Pangea by wrk straight at the regions, and a mesh of pglogical (last_update_wins) by pgbench, with the client
count that is best for each. In a round a system that does not keep up with its clients is measured again at nine tenths of its pace,
until it does, %d times at most. Both have the same Postgres with the same settings, to which the mesh adds
what logical replication needs, and the same links by toxiproxy. Each measurement starts from nothing, alone on the machine, for %v.
Flat: in the last two thirds of the load the slope of the lag is not above 0 within its 95 %% interval, and
the last write has arrived everywhere within %v of the end; one in forty that are flat is not called so, by chance. Only
what is flat counts; of a round in which the peer never is, its slowest measurement does. The lag is that of the link that is furthest behind, with the
one-way delay, and up to 100 ms of the probe's own interval, in it. A batch is a request to /batch, and a transaction of one statement to
pgbench; its p99 is that of the whole.`

const typicalRatesDescription = `Upserts of one row, Zipf %g over %d keys, in all regions by turns, at rates that a world has all day: Pangea straight at
the regions, and a mesh of pglogical (last_update_wins), whose subscribers commit without waiting for their disk. Both have the same Postgres with the same
settings, to which the mesh adds what logical replication needs, and the same links by toxiproxy. Each system starts from nothing, alone on the
machine, and is measured at each rate for %v.`

func (c *comparison) buildRecord() *report.Record {
	r := &report.Record{
		Title:       "Pangea against " + baselineName,
		Description: fmt.Sprintf(methodDescription, load.ZipfExponent, load.DefaultKeyCount, maxAttempts, c.Duration, load.MaxDrainTime),
		RawData:     c,
	}
	if len(c.Rounds) == 0 {
		r.Description = fmt.Sprintf(typicalRatesDescription, load.ZipfExponent, load.DefaultKeyCount, c.Duration/3)
	}
	for _, m := range slices.Concat(c.TuningRuns, c.Rounds) {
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
		r.Tables = append(r.Tables, c.typicalRatesTable(r))
	}
	for _, rows := range []int{1, c.RowsPerBatch} {
		if len(c.Rounds) == 0 {
			break
		}
		r.Tables = append(r.Tables, c.table(rows))
		c.addAssertions(r, rows)
	}
	if len(c.TuningRuns) > 0 {
		r.Tables = append(r.Tables, tuningRunsTable(c.TuningRuns))
	}
	return r
}

func batchSizeCaption(rows int) string {
	if rows == 1 {
		return "single writes"
	}
	return fmt.Sprintf("batches of %d rows", rows)
}

func (c *comparison) table(rows int) report.Table {
	t := report.Table{
		Caption: batchSizeCaption(rows),
		Header:  []string{"system", "round", "clients", "writes/s", "flat", "p99 ms", "lag p50 ms", "lag slope ms/s", "drain", "keys differ", "failed"},
	}
	for _, name := range []string{pangeaName, baselineName} {
		for _, m := range c.measurementsOf(name, rows) {
			lag := m.Links[0].Lag
			t.Add(name, m.Round, m.describeClients(), fmt.Sprintf("%.0f", m.AchievedRate), report.YesNo(m.replicationKeptUp()), report.Milliseconds(m.P99),
				fmt.Sprintf("%.0f", 1000*lag.Summary.Median), lag.Regression.FormatSlope("%.2f", 1000), m.FormatDrainTime(), m.DifferingKeys, m.Failed)
		}
		sustained := "none flat"
		if s := trend.Summarise(c.sustainedRates(name, rows)); s.Count > 0 {
			sustained = s.FormatRange("%.0f")
		}
		t.Add(name, "median", "", sustained)
	}
	t.Add("ratio", "", "", c.formatThroughputRatio(rows))
	return t
}

func tuningRunsTable(tried []*measurement) report.Table {
	t := report.Table{Caption: "The search for the best client count and pace", Header: []string{"system", "rows", "clients", "writes/s", "flat", "p99 ms", "drain"}}
	for _, m := range tried {
		t.Add(m.System, m.Load.RowsPerRequest, m.describeClients(), fmt.Sprintf("%.0f", m.AchievedRate), report.YesNo(m.replicationKeptUp()), report.Milliseconds(m.P99), m.FormatDrainTime())
	}
	return t
}

// measurementsOf returns the measurements of the named system with the given batch size, from all rounds.
func (c *comparison) measurementsOf(name string, rows int) []*measurement {
	return slices.DeleteFunc(slices.Clone(c.Rounds), func(m *measurement) bool { return m.System != name || m.Load.RowsPerRequest != rows })
}

// sustainedRates returns the write rate at which the named system's replication kept up in each round. If it never kept
// up, Pangea's round is omitted, whereas pglogical is credited with its slowest attempt.
func (c *comparison) sustainedRates(name string, rows int) (rates []float64) {
	of := c.measurementsOf(name, rows)
	for i, m := range of {
		last := i == len(of)-1 || of[i+1].Round != m.Round
		if m.replicationKeptUp() || last && name == baselineName {
			rates = append(rates, m.AchievedRate)
		}
	}
	return rates
}

// throughputRatio returns Pangea's median sustained rate divided by pglogical's, or 0 if either has none.
func (c *comparison) throughputRatio(rows int) float64 {
	pangea, other := trend.Summarise(c.sustainedRates(pangeaName, rows)), trend.Summarise(c.sustainedRates(baselineName, rows))
	if other.Count == 0 {
		return 0
	}
	return pangea.Median / other.Median
}

func (c *comparison) formatThroughputRatio(rows int) string {
	if ratio := c.throughputRatio(rows); ratio > 0 {
		return fmt.Sprintf("%.2f", ratio)
	}
	return "none: the lag of Pangea was never flat"
}

// addAssertions adds assertions about throughput and convergence at the given batch size to the result record r.
func (c *comparison) addAssertions(r *report.Record, rows int) {
	r.AssertTiming(c.throughputRatio(rows) >= minSpeedup, fmt.Sprintf("%s: Pangea sustains at least %d times the writes of %s", batchSizeCaption(rows), minSpeedup, baselineName), "ratio %s", c.formatThroughputRatio(rows))
	flat, differing, drain := len(c.sustainedRates(pangeaName, rows)), 0, time.Duration(0)
	for _, m := range c.measurementsOf(pangeaName, rows) {
		differing += m.DifferingKeys
		drain = max(drain, m.DrainTime)
	}
	r.AssertTiming(flat == c.RoundCount, batchSizeCaption(rows)+": Pangea keeps up in every round, or at a slower pace", "in %d of %d, drained in at most %.2f s", flat, c.RoundCount, drain.Seconds())
	r.Assert(differing == 0, batchSizeCaption(rows)+": no key of Pangea differs in the end", "%d keys", differing)
}
