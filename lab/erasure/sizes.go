package erasure

import (
	"fmt"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/people"
	"github.com/pangea-db/pangea/lab/report"
)

// addLogSizeResults adds to r the log sizes that were measured with a long and a short retention time.
func addLogSizeResults(r *report.Record, steady load.Load, long, short *logUsage) {
	r.Description += fmt.Sprintf(" Then two more worlds are offered %s for %v, each of a profile with a short value. Their log_age is %v and %v. The second then gets one person, and no more writes.",
		steady.DescribeRate(), steady.Duration, long.MaxLogAge, short.MaxLogAge)
	r.Tables = append(r.Tables, sizesTable(long, short), extrapolatedSizesTable(steady.Rate, long, short))
	r.Charts = append(r.Charts, sizesChart(long, short))
	r.AcknowledgedWrites += long.Responses.Writes + short.Responses.Writes + short.AfterIdle.Writes
	short.AfterIdle.addAssertions(r.AssertionGroup(""))
	oldest := short.peak().OldestEntrySeconds
	r.AssertTiming(oldest > 0 && oldest <= short.MaxLogAge.Seconds(), "no entry gets older than log_age, under load or after it",
		"%.1f s at most, in %d samples; %.1f s with a log_age of %v", oldest, len(short.Samples), long.peak().OldestEntrySeconds, long.MaxLogAge)
}

func (q *idleRetentionResult) addAssertions(of report.AssertionGroup) {
	places, before, after := 0, 0, 0
	logs := []string{people.InLogTables, people.InServedLog, people.InStreamFiles}
	for _, place := range logs {
		places, before, after = places+min(q.MarkerCountsBefore[place], 1), before+q.MarkerCountsBefore[place], after+q.MarkerCountsAfter[place]
	}
	of.AssertTiming(places == len(logs), "the search finds the last writes of a quiet world in its logs and streams", "%d markers, in %d of %d places", before, places, len(logs))
	of.InSummary().AssertTiming(after == 0 && q.FinalLogSize.Entries == 0, "a quiet world keeps no entry for longer than log_age", "%d entries and %d markers are left", q.FinalLogSize.Entries, after)
}

// peak returns the maximum of each value over all samples.
func (f *logUsage) peak() logSizeSample {
	most := f.AfterLoad
	for _, s := range f.Samples {
		most = most.maxWith(s)
	}
	return most
}

func sizesTable(long, short *logUsage) report.Table {
	table := report.Table{
		Caption: "What the logs take on disk, in the region where that is most, at the rate that was reached. Tables: outbox and inbox, with their indexes. " +
			"A deleted entry keeps its disk space there until autovacuum has run.",
		Header: []string{"log_age", "writes/s", "when", "entries", "tables MB", "stream MB"},
	}
	add := func(f *logUsage, when string, s logSizeSample) {
		table.Add(f.MaxLogAge, fmt.Sprintf("%.0f", f.Responses.Rate()), when, s.Entries, formatMegabytes(float64(s.TableBytes)), formatMegabytes(float64(s.StreamBytes)))
	}
	add(long, "after the load", long.AfterLoad)
	add(short, "at most", short.peak())
	add(short, "after the load", short.AfterLoad)
	add(short, "quiet for log_age", short.AfterIdle.FinalLogSize)
	return table
}

// extrapolatedSizesTable extrapolates log sizes at the given write rate. It takes the bytes per write from the run with the
// long retention time, because that run deleted no log entries.
func extrapolatedSizesTable(rate float64, long, short *logUsage) report.Table {
	writes := float64(max(long.Responses.Writes, 1))
	tables, stream := float64(long.AfterLoad.TableBytes)/writes, float64(long.AfterLoad.StreamBytes)/writes
	table := report.Table{
		Caption: fmt.Sprintf("Calculated for %.0f writes/s, without deleted entries. With a log_age of %v a region took %.0f bytes of tables and %.0f of its stream for each write of the world. "+
			"An entry had %.1f writes: a faster machine commits smaller ones, which take more for each write. A region deletes an entry at half of log_age at the latest, if all have applied it.",
			rate, long.MaxLogAge, tables, stream, writes/float64(max(long.AfterLoad.Entries, 1))),
		Header: []string{"log_age", "writes of", "tables MB", "stream MB"},
	}
	for _, f := range []*logUsage{long, short} {
		kept := rate * f.MaxLogAge.Seconds() / 2
		table.Add(f.MaxLogAge, f.MaxLogAge/2, formatMegabytes(kept*tables), formatMegabytes(kept*stream))
	}
	return table
}

func formatMegabytes(bytes float64) string { return fmt.Sprintf("%.1f", bytes/1e6) }

func sizesChart(fillings ...*logUsage) report.Chart {
	chart := report.Chart{Title: "Logs on the disk of a region", X: report.Axis{Label: "seconds"}, Y: report.Axis{Label: "MB"}}
	for _, f := range fillings {
		chart.Curves = append(chart.Curves,
			report.CurveOf(fmt.Sprintf("tables, %v", f.MaxLogAge), f.Samples, func(s logSizeSample) (x, y float64) { return s.ElapsedSeconds, float64(s.TableBytes) / 1e6 }),
			report.CurveOf(fmt.Sprintf("stream, %v", f.MaxLogAge), f.Samples, func(s logSizeSample) (x, y float64) { return s.ElapsedSeconds, float64(s.StreamBytes) / 1e6 }))
	}
	return chart
}
