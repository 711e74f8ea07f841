package catchup

import (
	"fmt"
	"math"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

const (
	// The required and the desired catch-up rate of a link, in events per second.
	minEventRate, desiredEventRate = 30_000, 100_000
	// minBacklogForRateCheck is the smallest backlog, in events, for which the catch-up rate is checked. With fewer events, the
	// time to reconnect distorts the rate.
	minBacklogForRateCheck = 10 * minEventRate
)

func (f *catchUpResults) buildRecord() *report.Record {
	r := &report.Record{
		Title: fmt.Sprintf("Catching up over the link from %s to %s", f.FromRegion, f.ToRegion), Description: f.description(),
		Tables: []report.Table{roundsTable(f.Rounds)}, Charts: []report.Chart{f.backlogChart()}, RawData: f,
	}
	failed, slowest := uint64(0), math.Inf(1)
	for _, one := range f.Rounds {
		r.AcknowledgedWrites += one.LoadStats.Writes
		failed += one.LoadStats.Failed()
		slowest = min(slowest, one.LoadStats.Rate())
	}
	load.AssertNoFailures(r, failed)
	load.AssertRateAchieved(r, f.Load.Rate, slowest, " in every round", "%.0f/s at worst")
	if f.Load.Rate*f.Load.Duration.Seconds() >= minBacklogForRateCheck {
		speed := trend.SummariseBy(f.Rounds, (*roundResult).eventRateSinceHeal)
		r.AssertSpeed(speed.Median >= minEventRate, fmt.Sprintf("%s applies at least %d events/s after the link is healed (median)", f.ToRegion, minEventRate), "%s", speed.FormatRange("%.0f"))
	}
	r.AssertionGroup("").AssertConverged(f.StateDifference)
	return r
}

func (f *catchUpResults) description() string {
	return fmt.Sprintf("The relay is off, because it would carry the log of %[1]s to %[2]s around the cut. In each round the link by which "+
		"%[2]s reads it is cut, and %[1]s alone is written to: %[3]s for %[4]v, by wrk. When the other regions have all those writes, the link is "+
		"healed, with no further load. The backlog of %[2]s is sampled every 100 ms. The first rate counts from the healing; the second "+
		"omits the time to reconnect. The claim requires %[5]d events/s, and %[6]d are desired.",
		f.FromRegion, f.ToRegion, f.Load.DescribeRate(), f.Load.Duration, minEventRate, desiredEventRate)
}

func roundsTable(rounds []*roundResult) report.Table {
	t := report.Table{Caption: "Each round, and their median (and its spread).", Header: []string{"round"}}
	medians := []string{"median"}
	for i := range rounds {
		t.Add(i + 1)
	}
	for _, column := range []struct {
		name, format string
		of           func(*roundResult) float64
	}{
		{"writes/s", "%.0f", func(r *roundResult) float64 { return r.LoadStats.Rate() }},
		{"backlog events", "%.0f", func(r *roundResult) float64 { return float64(r.BacklogEvents) }},
		{"entries", "%.0f", func(r *roundResult) float64 { return float64(r.BacklogEntries) }},
		{"first event after s", "%.2f", (*roundResult).secondsBeforeProgress},
		{"caught up after s", "%.2f", (*roundResult).catchUpSeconds},
		{"events/s from the heal", "%.0f", (*roundResult).eventRateSinceHeal},
		{"events/s from the first event", "%.0f", (*roundResult).eventRateSinceFirstProgress},
	} {
		t.Header = append(t.Header, column.name)
		for i, r := range rounds {
			t.Rows[i] = append(t.Rows[i], fmt.Sprintf(column.format, column.of(r)))
		}
		medians = append(medians, trend.SummariseBy(rounds, column.of).FormatRange(column.format))
	}
	t.Add(medians)
	return t
}

func (f *catchUpResults) backlogChart() report.Chart {
	chart := report.Chart{
		Title: fmt.Sprintf("Events of %s that %s lacks", f.FromRegion, f.ToRegion),
		X:     report.Axis{Label: "seconds after the heal"}, Y: report.Axis{Label: "events"},
	}
	for i, r := range f.Rounds {
		chart.Curves = append(chart.Curves, report.CurveOf(fmt.Sprintf("round %d", i+1), trend.NewSeries(r.BacklogOverTime).ChartPoints,
			func(p trend.Point) (x, y float64) { return p.AtSeconds, p.Value }))
	}
	return chart
}
