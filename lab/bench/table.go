package bench

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"strings"
	"time"

	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

// tableBuilder builds the table of results from the runs.
type tableBuilder struct {
	report.Table
	runs []*Run
}

func (s *tableBuilder) addHeading(name string) { s.Add(strings.ToUpper(name), "", "", "") }

// addRow adds a row. Each function extracts one value from a run, such as a p50 or p99, and returns NaN if the value is
// missing.
func (s *tableBuilder) addRow(name, unit string, of ...func(*Run) float64) {
	s.Add(name, unit, s.formatCell(routeDirect, of), s.formatCell(routeViaRouters, of))
}

// print writes the report in human-readable form.
func (r *Report) print(out io.Writer) {
	s := &tableBuilder{Table: report.Table{Header: []string{"", "", routeDirect, routeViaRouters}}, runs: r.Runs}
	s.addLoadRows()
	cost := r.Runs[0].ResourceUsage // all runs have the same links and processes
	for i, l := range cost.Links {
		s.addLinkRows(i, l)
	}
	s.addResourceUsageRows(cost)
	s.Print(out)
	priority := "had to wait for the processor like all others, which its latencies include"
	if r.GeneratorHadPriority {
		priority = "had the processor first"
	}
	fmt.Fprintf(out, `Each is the median of all rounds of %v, with the lowest and the highest. Two figures are p50 / p99.
Visible: from the acknowledgement at the origin until another region shows it. Message: over the same link's proxy.
The generator %s.
%g operations/s, %d%% reads, %s, %d keys, %s; seed %d; %s
%s at %s; %s, %s
`, r.Duration, priority, r.Rate, r.ReadPercent, r.ClassMix, r.KeysPerClass, map[bool]string{true: "with TLS", false: "without TLS"}[r.Secure], r.Seed, r.Command, cmp.Or(r.Machine.Commit, "unknown commit"), r.Started.UTC().Format(time.RFC3339),
		r.Machine.DescribeHardware(), r.Machine.GoVersion)
}

// formatCell formats the median and range of each value over the runs with the given route.
func (s *tableBuilder) formatCell(route string, of []func(*Run) float64) string {
	var parts []string
	for _, figure := range of {
		found := trend.SummariseBy(s.runs, func(run *Run) float64 {
			if run.Route != route {
				return math.NaN()
			}
			return figure(run)
		})
		if found.Count == 0 {
			return "-"
		}
		part := formatNumber(found.Median)
		if found.Count > 1 {
			part += fmt.Sprintf(" (%s to %s)", formatNumber(found.Min), formatNumber(found.Max))
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, " / ")
}

// formatNumber formats v with up to two decimals, and fewer for larger values.
func formatNumber(v float64) string {
	switch {
	case v == math.Trunc(v) || math.Abs(v) >= 100:
		return fmt.Sprintf("%.0f", v)
	case math.Abs(v) >= 1:
		return fmt.Sprintf("%.1f", v)
	}
	return fmt.Sprintf("%.2f", v)
}

func (s *tableBuilder) addLoadRows() {
	s.addHeading("load")
	s.addRow("offered", "/s", func(r *Run) float64 { return r.LoadReport.OfferedRate })
	s.addRow("succeeded", "/s", func(r *Run) float64 { return r.LoadReport.Total.SuccessesPerSecond })
	s.addRow("of them writes", "/s", func(r *Run) float64 { return r.LoadReport.Writes.SuccessesPerSecond })
	s.addRow("failed", "", func(r *Run) float64 { return float64(r.LoadReport.Total.Count - r.LoadReport.Total.SuccessCount) })
	s.addRow("sent late, p99", "ms", func(r *Run) float64 { return millis(r.LoadReport.Pacing.SendDelayP99) })
	s.addRow("waited for a connection", "%", func(r *Run) float64 {
		return 100 * float64(r.LoadReport.Pacing.OpsDelayedBySaturation) / float64(max(1, r.LoadReport.Total.Count))
	})
	s.addRow("all regions equal after", "s", func(r *Run) float64 { return r.ReplicationDrainTime.Seconds() })
	s.addRow("gen, CPU per operation", "µs", func(r *Run) float64 { return micros(r.GeneratorCPUPerOp) })
	s.addHeading("latency, from when it was due")
	for _, kind := range []struct {
		name string
		of   func(*Run) measure.LatencyRow
	}{
		{"write", func(r *Run) measure.LatencyRow { return r.LoadReport.Writes }},
		{"read", func(r *Run) measure.LatencyRow { return r.LoadReport.Reads }},
	} {
		s.addRow(kind.name+" p50", "ms", func(r *Run) float64 { return millis(kind.of(r).P50) })
		s.addRow(kind.name+" p99", "ms", func(r *Run) float64 { return millis(kind.of(r).P99) })
		s.addRow(kind.name+" p99.9", "ms", func(r *Run) float64 { return millis(kind.of(r).P999) })
	}
}

// addLinkRows adds the rows for the i-th replication link. Each row shows how far a measured latency exceeds the link's
// configured or measured network delay.
func (s *tableBuilder) addLinkRows(i int, l meter.LinkStats) {
	s.addHeading(fmt.Sprintf("%s → %s, one way %v", l.Origin, l.Destination, l.OneWayDelay))
	above := func(name string, spreads func(meter.LinkStats) (of, above meter.Distribution)) {
		figure := func(quantile func(meter.Distribution) time.Duration) func(*Run) float64 {
			return func(r *Run) float64 {
				of, above := spreads(r.ResourceUsage.Links[i])
				if of.Count == 0 || above.Count == 0 {
					return math.NaN()
				}
				return millis(quantile(of) - quantile(above))
			}
		}
		s.addRow(name, "ms", figure(func(s meter.Distribution) time.Duration { return s.P50 }), figure(func(s meter.Distribution) time.Duration { return s.P99 }))
	}
	route := func(l meter.LinkStats) meter.Distribution {
		return meter.Distribution{Count: 1, P50: l.OneWayDelay, P99: l.OneWayDelay}
	}
	above("message above one way, p50 / p99", func(l meter.LinkStats) (of, above meter.Distribution) { return l.MessageLatency, route(l) })
	above("write visible above one way", func(l meter.LinkStats) (of, above meter.Distribution) { return l.VisibilityLag, route(l) })
	above("write visible above the message", func(l meter.LinkStats) (of, above meter.Distribution) { return l.VisibilityLag, l.MessageLatency })
	above("commit to commit above one way", func(l meter.LinkStats) (of, above meter.Distribution) { return l.ApplyLag, route(l) })
}

// addResourceUsageRows adds the rows for CPU, memory and bytes. Costs per write are divided by the writes of all regions,
// because every database stores every write.
func (s *tableBuilder) addResourceUsageRows(cost *meter.Report) {
	perWrite := func(name, unit string, of func(*meter.Report) float64) {
		s.addRow(name, unit, func(r *Run) float64 {
			if r.ResourceUsage.Events() == 0 {
				return math.NaN()
			}
			return of(r.ResourceUsage) / float64(r.ResourceUsage.Events())
		})
	}
	cpu := func(c *meter.Report) (sum time.Duration) {
		for _, p := range c.Processes {
			sum += p.CPU
		}
		return sum
	}
	s.addHeading("CPU per write, what reads took included")
	for i, p := range cost.Processes {
		perWrite(p.Name, "µs", func(c *meter.Report) float64 { return micros(c.Processes[i].CPU) })
	}
	perWrite("all", "µs", func(c *meter.Report) float64 { return micros(cpu(c)) })
	s.addRow("processors in use", "", func(r *Run) float64 { return cpu(r.ResourceUsage).Seconds() / r.ResourceUsage.Elapsed.Seconds() })
	s.addHeading("memory, at most")
	for i, p := range cost.Processes {
		s.addRow(p.Name, "MB", func(r *Run) float64 {
			if rss := r.ResourceUsage.Processes[i].RSS; len(rss) > 0 {
				return trend.Summarise(trend.Values(rss)).Max / 1e6
			}
			return math.NaN()
		})
	}
	s.addHeading("bytes per write")
	sum := func(c *meter.Report, of func(meter.LogGrowth) uint64) (sum float64) {
		for _, l := range c.Logs {
			sum += float64(of(l))
		}
		return sum
	}
	for i, l := range cost.Logs {
		perWrite("WAL of "+l.Region, "B", func(c *meter.Report) float64 { return float64(c.Logs[i].WALBytes) })
	}
	perWrite("streams", "B", func(c *meter.Report) float64 { return sum(c, func(l meter.LogGrowth) uint64 { return l.StreamBytes }) })
	s.addRow("writes in an entry", "", func(r *Run) float64 {
		return float64(r.ResourceUsage.Events()) / max(1, sum(r.ResourceUsage, func(l meter.LogGrowth) uint64 { return l.Entries }))
	})
}

func millis(d time.Duration) float64 { return d.Seconds() * 1e3 }
func micros(d time.Duration) float64 { return d.Seconds() * 1e6 }
