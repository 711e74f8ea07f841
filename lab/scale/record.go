package scale

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

func buildRecord(c curve, points []*point, steady float64) *report.Record {
	r := &report.Record{
		Name: "scale-" + c.name, Title: "Throughput and latency against " + c.title,
		Description: fmt.Sprintf("Each point is a fresh stack, measured %d times by trials of %v, with wrk straight at the regions. Throughput is of a load "+
			"without a pace, unless the rate is what changes. The latency is that of an open loop of 100 operations/s beside a load of "+
			"%.0f writes/s, or of the rate that changes.", len(points[0].Peak), points[0].Peak[0].Load.Duration, steady),
		Tables: []report.Table{resultsTable(c, points)}, Charts: charts(c, points), RawData: points,
	}
	var trials []*load.Trial
	var differ []string
	for _, p := range points {
		r.AcknowledgedWrites += uint64(p.Rows)
		trials = append(append(trials, p.Peak...), p.Steady...)
		if p.Difference != "" {
			differ = append(differ, fmt.Sprintf("%s %.0f: %s", c.axis.Label, p.X, p.Difference))
		}
	}
	load.AssertAllAcknowledged(r, trials...)
	r.Assert(len(differ) == 0, "all regions hold the same at the end of each point", "%s",
		cmp.Or(strings.Join(differ, "; "), fmt.Sprintf("%[1]d of %[1]d do", len(points))))
	return r
}

func resultsTable(c curve, points []*point) report.Table {
	t := report.Table{
		Caption: "Medians of all rounds (and their spread).",
		Header:  []string{c.axis.Label, "writes/s", "write p99 ms", "read p99 ms", "visible everywhere p50 ms", "drained in 2 s"},
	}
	for _, p := range points {
		drained, latency := 0, p.latencyTrials()
		for _, trial := range latency {
			if trial.DrainedInTime() {
				drained++
			}
		}
		t.Add(fmt.Sprintf("%.0f", p.X), trend.SummariseBy(p.Peak, (*load.Trial).Rate).FormatRange("%.0f"), trend.SummariseBy(latency, (*load.Trial).WriteP99).FormatRange("%.1f"),
			trend.SummariseBy(latency, (*load.Trial).ReadP99).FormatRange("%.1f"), trend.SummariseBy(latency, (*load.Trial).WorstVisibilityLag).FormatRange("%.0f"), fmt.Sprintf("%d of %d", drained, len(latency)))
	}
	return t
}

func charts(c curve, points []*point) []report.Chart {
	curve := func(name string, y func(*point) float64) report.Curve {
		curve := report.CurveOf(name, points, func(p *point) (float64, float64) { return p.X, y(p) })
		curve.ShowPoints = true
		return curve
	}
	peak := func(p *point) trend.Summary { return trend.SummariseBy(p.Peak, (*load.Trial).Rate) }
	return []report.Chart{
		{Title: "Throughput", X: c.axis, Y: report.Axis{Label: "writes/s, all regions"}, Curves: []report.Curve{
			curve("median", func(p *point) float64 { return peak(p).Median }),
			curve("lowest", func(p *point) float64 { return peak(p).Min }),
			curve("highest", func(p *point) float64 { return peak(p).Max }),
		}},
		{Title: "Latency in the client's region", X: c.axis, Y: report.Axis{Label: "ms, p99", LogScale: true}, Curves: []report.Curve{
			curve("write", func(p *point) float64 { return trend.SummariseBy(p.latencyTrials(), (*load.Trial).WriteP99).Median }),
			curve("read", func(p *point) float64 { return trend.SummariseBy(p.latencyTrials(), (*load.Trial).ReadP99).Median }),
		}},
	}
}
