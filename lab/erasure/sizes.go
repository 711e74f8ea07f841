package erasure

import (
	"fmt"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/people"
	"github.com/pangea-db/pangea/lab/report"
)

// addLogSizeResults adds to r the log sizes that were measured with a long and a short retention time.
func addLogSizeResults(r *report.Record, steadyLoad load.Load, longRetention, shortRetention *logDiskUsage) {
	r.Description += fmt.Sprintf(" Then two more worlds are offered %s for %v, each of a profile with a short value. Their log_age is %v and %v. The second then gets one person, and no more writes.",
		steadyLoad.DescribeRate(), steadyLoad.Duration, longRetention.MaxLogAge, shortRetention.MaxLogAge)
	r.Tables = append(r.Tables, logSizesTable(longRetention, shortRetention), extrapolatedSizesTable(steadyLoad.Rate, longRetention, shortRetention))
	r.Charts = append(r.Charts, logSizesChart(longRetention, shortRetention))
	r.AcknowledgedWrites += longRetention.Responses.Writes + shortRetention.Responses.Writes + shortRetention.AfterIdle.Writes
	shortRetention.AfterIdle.addAssertions(r.AssertionGroup(""))
	oldest := shortRetention.peak().OldestEntrySeconds
	r.AssertTiming(oldest > 0 && oldest <= shortRetention.MaxLogAge.Seconds(), "no entry gets older than log_age, under load or after it",
		"%.1f s at most, in %d samples; %.1f s with a log_age of %v", oldest, len(shortRetention.Samples), longRetention.peak().OldestEntrySeconds, longRetention.MaxLogAge)
}

func (q *logsAfterIdleResult) addAssertions(of report.AssertionGroup) {
	places, before, after := 0, 0, 0
	logs := []string{people.InLogTables, people.InServedLog, people.InStreamFiles}
	for _, place := range logs {
		places, before, after = places+min(q.MarkerCountsBefore[place], 1), before+q.MarkerCountsBefore[place], after+q.MarkerCountsAfter[place]
	}
	of.AssertTiming(places == len(logs), "the search finds the last writes of a quiet world in its logs and streams", "%d markers, in %d of %d places", before, places, len(logs))
	of.AssertTiming(after == 0 && q.FinalLogSize.Entries == 0, "a quiet world keeps no entry for longer than log_age", "%d entries and %d markers are left", q.FinalLogSize.Entries, after)
}

// peak returns the maximum of each value over all samples.
func (f *logDiskUsage) peak() logSizeSample {
	most := f.AfterLoad
	for _, s := range f.Samples {
		most = most.maxWith(s)
	}
	return most
}

func logSizesTable(longRetention, shortRetention *logDiskUsage) report.Table {
	table := report.Table{
		Caption: "Disk space of the logs in the region that uses most, at the achieved rate. The tables are the partitions of entry, with their indexes. " +
			"A deleted entry keeps its disk space until its partition is dropped or vacuumed.",
		Header: []string{"log_age", "writes/s", "when", "entries", "tables MB", "stream MB"},
	}
	add := func(f *logDiskUsage, when string, s logSizeSample) {
		table.Add(f.MaxLogAge, fmt.Sprintf("%.0f", f.Responses.Rate()), when, s.Entries, formatMegabytes(float64(s.TableBytes)), formatMegabytes(float64(s.StreamBytes)))
	}
	add(longRetention, "after the load", longRetention.AfterLoad)
	add(shortRetention, "at most", shortRetention.peak())
	add(shortRetention, "after the load", shortRetention.AfterLoad)
	add(shortRetention, "quiet for log_age", shortRetention.AfterIdle.FinalLogSize)
	return table
}

// extrapolatedSizesTable extrapolates log sizes at the given write rate. It takes the bytes per write from the run with the
// long retention time, because that run deleted no log entries.
func extrapolatedSizesTable(rate float64, longRetention, shortRetention *logDiskUsage) report.Table {
	writes := float64(max(longRetention.Responses.Writes, 1))
	tables, stream := float64(longRetention.AfterLoad.TableBytes)/writes, float64(longRetention.AfterLoad.StreamBytes)/writes
	table := report.Table{
		Caption: fmt.Sprintf("Calculated for %.0f writes/s, without deleted entries. With a log_age of %v a region took %.0f bytes of tables and %.0f of its stream for each write of the world. "+
			"An entry had %.1f writes: a faster machine commits smaller ones, which take more for each write. A region deletes an entry at half of log_age at the latest, if all have applied it.",
			rate, longRetention.MaxLogAge, tables, stream, writes/float64(max(longRetention.AfterLoad.Entries, 1))),
		Header: []string{"log_age", "writes of", "tables MB", "stream MB"},
	}
	for _, f := range []*logDiskUsage{longRetention, shortRetention} {
		kept := rate * f.MaxLogAge.Seconds() / 2
		table.Add(f.MaxLogAge, f.MaxLogAge/2, formatMegabytes(kept*tables), formatMegabytes(kept*stream))
	}
	return table
}

func formatMegabytes(bytes float64) string { return fmt.Sprintf("%.1f", bytes/1e6) }

func logSizesChart(usages ...*logDiskUsage) report.Chart {
	chart := report.Chart{Title: "Logs on the disk of a region", X: report.Axis{Label: "seconds"}, Y: report.Axis{Label: "MB"}}
	for _, f := range usages {
		chart.Curves = append(chart.Curves,
			report.CurveOf(fmt.Sprintf("tables, %v", f.MaxLogAge), f.Samples, func(s logSizeSample) (x, y float64) { return s.ElapsedSeconds, float64(s.TableBytes) / 1e6 }),
			report.CurveOf(fmt.Sprintf("stream, %v", f.MaxLogAge), f.Samples, func(s logSizeSample) (x, y float64) { return s.ElapsedSeconds, float64(s.StreamBytes) / 1e6 }))
	}
	return chart
}
