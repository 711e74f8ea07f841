package soak

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

const (
	// maxMemoryGrowth is how much a region's memory may rise, as a fraction of its median.
	maxMemoryGrowth = 0.05
	// warmUpDuration is the shortest run in which memory growth is checked. In shorter runs, caches are still filling.
	warmUpDuration = 5 * time.Minute
	// Limits on the time until a write is visible in other regions, in the steady state.
	maxLagP50, maxLagP99 = time.Second, 3 * time.Second
)

// buildRecord returns the results of the soak test t. maxMemoryBytes is the limit for each region.
func buildRecord(t *load.Trial, maxMemoryBytes float64, difference string) *report.Record {
	r := &report.Record{
		Title: fmt.Sprintf("%v at %s", t.Load.Duration, t.Load.DescribeRate()),
		Description: fmt.Sprintf("Regions under one load for %v: %s on all regions together, by wrk straight at the regions, and beside it 100 operations/s "+
			"in an open loop, whose latency is what is shown. Lag and memory are evaluated over the last two thirds.", t.Load.Duration, t.Load.DescribeRate()),
		Tables: []report.Table{linksTable(t), processesTable(t), latencyTable(t)}, Charts: charts(t), RawData: t,
	}
	load.AssertAllAcknowledged(r, t)
	if t.Load.Rate > 0 {
		load.AssertRateAchieved(r, t.Load.Rate, t.AchievedRate, "", "%.0f/s")
	}
	assertLagBounded(r, t)
	assertMemoryBounded(r, t, maxMemoryBytes)
	r.AssertionGroup("").AssertConverged(difference)
	return r
}

func assertLagBounded(r *report.Record, t *load.Trial) {
	lasts := r.AssertionGroup("").InSummary()
	rising, slow := t.LinksWithRisingLag(), []string{}
	for _, l := range t.Links {
		if l.VisibilityLag.Count == 0 || l.VisibilityLag.P50 >= maxLagP50 || l.VisibilityLag.P99 >= maxLagP99 {
			slow = append(slow, l.Name)
		}
	}
	lasts.AssertSpeed(len(rising) == 0 && len(t.Links) > 0, "the lag of no link rises", "%s in %v", formatOffendersOrNone(rising, len(t.Links)), t.Load.Duration)
	lasts.AssertSpeed(len(slow) == 0 && len(t.Links) > 0, "writes are visible elsewhere within 1 s (p50) and 3 s (p99)", "%s", cmp.Or(strings.Join(slow, ", "), formatWorstLag(t.Links)))
	r.AssertSpeed(t.DrainedInTime(), "all regions have all 2 s after the load", "%s", t.FormatDrainTime())
}

// formatWorstLag formats the highest p50 and p99 visibility lag of the links.
func formatWorstLag(links []load.LinkStats) string {
	var p50, p99 time.Duration
	for _, l := range links {
		p50, p99 = max(p50, l.VisibilityLag.P50), max(p99, l.VisibilityLag.P99)
	}
	return fmt.Sprintf("at most %s and %s ms", report.Milliseconds(p50), report.Milliseconds(p99))
}

func assertMemoryBounded(r *report.Record, t *load.Trial, maxBytes float64) {
	regions, most, rising := 0, 0.0, []string{}
	for _, p := range t.Processes {
		if !p.IsRegion() {
			continue
		}
		regions++
		most = max(most, p.RSS.Summary.Max)
		if p.RSS.Summary.Count == 0 || p.RSS.Regression.TotalIncrease() > maxMemoryGrowth*p.RSS.Summary.Median {
			rising = append(rising, p.Name)
		}
	}
	if t.Load.Duration >= warmUpDuration {
		r.AssertTiming(len(rising) == 0, "the memory of no region rises by more than 5 %", "%s", formatOffendersOrNone(rising, regions))
	}
	r.AssertTiming(most > 0 && most <= maxBytes, fmt.Sprintf("a region takes at most %s", formatMegabytes(maxBytes)), "%s", formatMegabytes(most))
}

func formatOffendersOrNone(offenders []string, of int) string {
	return cmp.Or(strings.Join(offenders, ", "), fmt.Sprintf("none of %d", of))
}

func formatMegabytes(n float64) string { return fmt.Sprintf("%.0f MB", n/1e6) }

func linksTable(t *load.Trial) report.Table {
	table := report.Table{
		Caption: "Lag of each link. Visible: from a write's acknowledgement to its being read elsewhere. Behind: the age of the oldest entry that is missing. Slope: of that, with its 95 % interval; flat: as one of all links.",
		Header:  []string{"link", "delay ms", "visible p50 ms", "p99 ms", "behind p50 ms", "p99 ms", "slope ms per minute", "flat"},
	}
	for _, l := range t.Links {
		behind := l.Lag.Summary
		table.Add(l.Name, report.Milliseconds(l.OneWayDelay), report.Milliseconds(l.VisibilityLag.P50), report.Milliseconds(l.VisibilityLag.P99),
			fmt.Sprintf("%.1f", 1000*behind.Median), fmt.Sprintf("%.1f", 1000*behind.P99), l.Lag.Regression.FormatSlope("%+.2f", 60*1000),
			report.YesNo(l.Lag.Regression.FlatWithBonferroni(len(t.Links))))
	}
	return table
}

func processesTable(t *load.Trial) report.Table {
	table := report.Table{
		Caption: "What each process takes. Rise: of the line through its memory.",
		Header:  []string{"process", "processors", "memory p50", "most", "rise MB"},
	}
	for _, p := range t.Processes {
		rss := p.RSS
		table.Add(p.Name, fmt.Sprintf("%.3f", p.CPUCores), formatMegabytes(rss.Summary.Median), formatMegabytes(rss.Summary.Max),
			fmt.Sprintf("%+.1f", rss.Regression.Slope*rss.Regression.SpanSeconds/1e6))
	}
	return table
}

func latencyTable(t *load.Trial) report.Table {
	table := report.Table{
		Caption: fmt.Sprintf("Latency beside the load, in ms: of %d windows the one in the middle, the best and the worst.", len(t.Windows)),
		Header:  []string{"", "median", "best", "worst"},
	}
	add := func(name string, of func(load.WindowStats) float64) {
		s := trend.SummariseBy(t.Windows, of)
		table.Add(name, fmt.Sprintf("%.1f", s.Median), fmt.Sprintf("%.1f", s.Min), fmt.Sprintf("%.1f", s.Max))
	}
	add("write p50", func(w load.WindowStats) float64 { return w.WriteP50 })
	add("write p99", func(w load.WindowStats) float64 { return w.WriteP99 })
	add("read p50", func(w load.WindowStats) float64 { return w.ReadP50 })
	add("read p99", func(w load.WindowStats) float64 { return w.ReadP99 })
	return table
}

func charts(t *load.Trial) []report.Chart {
	seconds := report.Axis{Label: "seconds"}
	lag := report.Chart{Title: "Lag: age of the oldest entry that is missing", X: seconds, Y: report.Axis{Label: "ms"}}
	for _, l := range t.Links {
		lag.Curves = append(lag.Curves, report.CurveOf(l.Name, l.Lag.ChartPoints, func(p trend.Point) (x, y float64) { return p.AtSeconds, p.Value * 1000 }))
	}
	memory := report.Chart{Title: "Memory of each process", X: seconds, Y: report.Axis{Label: "MB", LogScale: true}}
	for _, p := range t.Processes {
		memory.Curves = append(memory.Curves, report.CurveOf(p.Name, p.RSS.ChartPoints, func(p trend.Point) (x, y float64) { return p.AtSeconds, p.Value / 1e6 }))
	}
	writes := report.CurveOf("all regions", t.Windows, func(w load.WindowStats) (x, y float64) { return w.MidpointSeconds, w.WritesPerSecond })
	return []report.Chart{
		lag,
		{Title: "Writes", X: seconds, Y: report.Axis{Label: "writes/s"}, Curves: []report.Curve{writes}},
		{Title: "Latency in the client's region", X: seconds, Y: report.Axis{Label: "ms"}, Curves: []report.Curve{
			report.CurveOf("write p99", t.Windows, func(w load.WindowStats) (x, y float64) { return w.MidpointSeconds, w.WriteP99 }),
			report.CurveOf("read p99", t.Windows, func(w load.WindowStats) (x, y float64) { return w.MidpointSeconds, w.ReadP99 }),
		}},
		memory,
	}
}
