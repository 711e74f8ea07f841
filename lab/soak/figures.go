package soak

import (
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

func linksTable(t *load.Trial) report.Table {
	table := report.Table{
		Caption: "Lag of each link. Visible: from a write's acknowledgement to its being read elsewhere. Behind: the age of the oldest entry that is missing. Slope: of that, with its 95 % interval; flat: as one of all links.",
		Header:  []string{"link", "delay ms", "visible p50 ms", "p99 ms", "behind p50 ms", "p99 ms", "slope ms per minute", "flat"},
	}
	for _, l := range t.Links {
		behind := l.Lag.Summary
		table.Add(l.Name, report.Milliseconds(l.OneWayDelay), report.Milliseconds(l.VisibilityLag.P50), report.Milliseconds(l.VisibilityLag.P99),
			fmt.Sprintf("%.1f", 1000*behind.Median), fmt.Sprintf("%.1f", 1000*behind.P99), l.Lag.Regression.FormatSlope("%+.2f", 60*1000),
			report.YesNo(t.HasFlatLag(l)))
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
		table.Add(p.Name, fmt.Sprintf("%.3f", p.CPUCores), formatMegabytes(rss.Summary.Median), formatMegabytes(p.PeakRSS),
			fmt.Sprintf("%+.1f", rss.Regression.Slope*rss.Regression.SpanSeconds/1e6))
	}
	return table
}

func latencyTable(t *load.Trial) report.Table {
	table := report.Table{
		Caption: fmt.Sprintf("Latency of the probe, in ms: of %d windows the one in the middle, the best and the worst.", len(t.Windows)),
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

func loadLatencyTable(f *findings) report.Table {
	table := report.Table{
		Caption: "Latency of the load itself, in ms, over the whole run in the slowest region. Unlike the probe's, it omits the time that a request waits for a free connection.",
		Header:  []string{"", "p50", "p99"},
	}
	table.Add("write", report.Milliseconds(f.P50), report.Milliseconds(f.P99))
	if f.Users > 0 {
		table.Add("read", report.Milliseconds(f.Reads.P50), report.Milliseconds(f.Reads.P99))
	}
	return table
}

func periodsTable(periods []load.Period) report.Table {
	table := report.Table{
		Caption: "The course of the run. Lag is that of the worst link; sizes and WAL are those of the largest region. The WAL's rate jumps when a checkpoint begins. " +
			"The CPU time per write is that of all regions, with their reads; each imported field counts as a write. The reference is a fixed computation, which takes longer when the machine is slower. The last column counts processors.",
		Header: []string{
			"until s", "visible p50 / p99 ms", "live heap MB", "cache MB", "stream MB", "database MB", "WAL MB/s",
			"region / Postgres µs per write", "reference µs", "idle / I/O wait / stolen",
		},
	}
	megabytes := func(bytes float64) string { return fmt.Sprintf("%.1f", bytes/1e6) }
	for _, p := range periods {
		table.Add(int(p.To.Seconds()), formatVisibility(p.VisibilityLag),
			megabytes(p.LiveHeapBytes), megabytes(p.CacheBytes), megabytes(p.StreamBytes), megabytes(p.DatabaseBytes), megabytes(p.WALBytesPerSecond),
			fmt.Sprintf("%d / %d", p.RegionCPUPerWrite.Microseconds(), p.PostgresCPUPerWrite.Microseconds()), p.ReferenceWork.Microseconds(),
			fmt.Sprintf("%.2f / %.2f / %.2f", p.IdleCores, p.IOWaitCores, p.StolenCores))
	}
	return table
}

// formatVisibility formats the p50 and p99 of the probes that succeeded, and the number of the others.
func formatVisibility(lag meter.Distribution) string {
	quantiles := "unknown"
	if lag.P50 > 0 {
		quantiles = fmt.Sprintf("%d / %d", lag.P50.Milliseconds(), lag.P99.Milliseconds())
	}
	if lag.TimedOut > 0 {
		return fmt.Sprintf("%s, %d probes failed", quantiles, lag.TimedOut)
	}
	return quantiles
}

func charts(t *load.Trial, periods []load.Period) []report.Chart {
	probed := slices.DeleteFunc(slices.Clone(periods), func(p load.Period) bool { return p.VisibilityLag.P50 == 0 })
	curve := func(name string, periods []load.Period, y func(load.Period) int64) report.Curve {
		return report.CurveOf(name, periods, func(p load.Period) (float64, float64) { return (p.From + p.To).Seconds() / 2, float64(y(p)) })
	}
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
		{Title: "Time until a write is visible, on the worst link", X: seconds, Y: report.Axis{Label: "ms"}, Curves: []report.Curve{
			curve("p50", probed, func(p load.Period) int64 { return p.VisibilityLag.P50.Milliseconds() }),
			curve("p99", probed, func(p load.Period) int64 { return p.VisibilityLag.P99.Milliseconds() }),
		}},
		{Title: "Writes", X: seconds, Y: report.Axis{Label: "writes/s"}, Curves: []report.Curve{writes}},
		{Title: "Latency in the client's region", X: seconds, Y: report.Axis{Label: "ms"}, Curves: []report.Curve{
			report.CurveOf("write p99", t.Windows, func(w load.WindowStats) (x, y float64) { return w.MidpointSeconds, w.WriteP99 }),
			report.CurveOf("read p99", t.Windows, func(w load.WindowStats) (x, y float64) { return w.MidpointSeconds, w.ReadP99 }),
		}},
		memory,
		{Title: "CPU time per write, and of a fixed computation", X: seconds, Y: report.Axis{Label: "µs"}, Curves: []report.Curve{
			curve("regions", periods, func(p load.Period) int64 { return p.RegionCPUPerWrite.Microseconds() }),
			curve("Postgres", periods, func(p load.Period) int64 { return p.PostgresCPUPerWrite.Microseconds() }),
			curve("reference", periods, func(p load.Period) int64 { return p.ReferenceWork.Microseconds() }),
		}},
	}
}
