package soak

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/population"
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

// buildRecord returns the results of the soak test f. maxMemoryBytes is the limit for each region.
func buildRecord(f *findings, maxMemoryBytes float64) *report.Record {
	t := f.Trial
	r := &report.Record{
		Title: fmt.Sprintf("%v at %s", t.Load.Duration, t.Load.DescribeRate()),
		Description: fmt.Sprintf("Regions under one load for %v: %s on all regions together, by wrk straight at the regions. Beside it, a probe sends 100 operations/s "+
			"to keys of its own, in an open loop. The probes of lag wait for version vectors, so the regions ship each entry at once. Lag and the rise of memory are evaluated over the last two thirds.", t.Load.Duration, t.Load.DescribeRate()),
		Tables: []report.Table{linksTable(t), processesTable(t), latencyTable(t), loadLatencyTable(f), periodsTable(f.Course)}, Charts: charts(t, f.Course), RawData: f,
	}
	r.Description += fmt.Sprintf(" wrk writes on up to %d connections to each region, with one request on each, so slow responses can lower its rate.", t.Load.Connections)
	load.AssertAllAcknowledged(r, t)
	if t.Load.Rate > 0 {
		load.AssertRateAchieved(r, t.Load.Rate, t.AchievedRate, "", "%.0f/s")
	}
	assertLagBounded(r, t)
	assertMemoryBounded(r, t, maxMemoryBytes)
	if f.Users > 0 {
		describeUsers(r, f)
		assertLiveHeapBounded(r, f)
		assertReads(r, f)
		assertBulkWork(r, f.Bulk)
	}
	r.Description += fmt.Sprintf("\n\nThe failures that wrk saw: of writes %s; of reads %s. Those of the probe: %s. "+
		"The error responses of the regions during the load, also to probes and bulk work: %s. The writes that they refused as overloaded, by kind: %s.",
		formatCounts(t.Errors), formatCounts(f.Reads.Errors), formatCounts(t.ProbeErrors), formatCounts(f.Problems), formatCounts(f.OverloadRefusals))
	if len(f.Warnings) > 0 {
		r.Tables = append(r.Tables, warningsTable(f.Warnings))
	}
	if f.Running {
		r.Description += "\n\nThe world was already running and held its data before this run; the command did not start or fill it."
	} else if filled := f.Users * population.RecordsPerUser; filled > 0 {
		r.AcknowledgedWrites += uint64(filled)
		r.Description += fmt.Sprintf("\n\nThe total of writes includes one for each of the %s records that were imported before the load.", humanize.Comma(int64(filled)))
	}
	r.AssertionGroup("").AssertConverged(f.Difference)
	return r
}

// describeUsers adds the users, their reads and the bulk work to the title, the description and the charts.
func describeUsers(r *report.Record, f *findings) {
	from, to := bulkSpan(f.Load.Duration)
	r.Title += fmt.Sprintf(" and as many reads, on %s records", humanize.Comma(int64(f.Users*population.RecordsPerUser)))
	r.Description += fmt.Sprintf("\n\nEach of %s users has prefs of ten fields, a handle, a counter and followers. Indexes: %s. Users are drawn by Zipf's law (s = %v). "+
		"In equal parts, writes change a field (one in four the city), increment a counter, and add or remove a follower. As many reads go to the four classes in equal parts; handles are read from the local copy.",
		humanize.Comma(int64(f.Users)), cmp.Or(strings.Join(f.Indexes, ", "), "none"), load.ZipfExponent)
	r.Description += fmt.Sprintf("\n\nFrom %v on, `pangea import` added the prefs of new users for %v, as fast as it could, and expiring records were written. "+
		"The slopes of lag and memory omit the shaded time, until %v. Percentiles and the highest memory include it.",
		from.Round(time.Second), (f.Bulk.Period.To - from).Round(time.Second), to.Round(time.Second))
	if f.GCPercent > 0 {
		r.Description += fmt.Sprintf("\n\nThe regions had `GOGC=%.0f`.", f.GCPercent)
	}
	for i := range r.Charts {
		r.Charts[i].Bands = []report.Band{{Name: "import, expiries", From: from.Seconds(), To: to.Seconds()}}
	}
}

func assertReads(r *report.Record, f *findings) {
	failed := f.Reads.Failed()
	r.Assert(failed == 0 && f.Reads.Reads > 0, "every read finds its record", "%d of %d did not", failed, f.Reads.Reads+failed)
	r.AssertSpeed(f.Reads.Rate() >= load.MinAchievedFraction*f.Load.Rate,
		fmt.Sprintf("%.0f %% of %.0f reads/s succeed", 100*load.MinAchievedFraction, f.Load.Rate), "%.0f/s", f.Reads.Rate())
}

// assertBulkWork adds the claims about the import and the expiries, and counts their writes.
func assertBulkWork(r *report.Record, b bulkWork) {
	r.AcknowledgedWrites += uint64(b.Found + b.Sessions)
	r.Assert(b.ImportError == "" && b.Imported > 0 && b.Found == b.Imported, "the import stores every row",
		"%s", cmp.Or(b.ImportError, fmt.Sprintf("%d of %d", b.Found, b.Imported)))
	r.AssertTiming(b.ExpiryError == "" && b.Sessions > 0 && b.Deleted >= b.Sessions, "every expiring record is deleted",
		"%s", cmp.Or(b.ExpiryError, fmt.Sprintf("%d of %d", b.Deleted, b.Sessions)))
	lag := b.Period.VisibilityLag
	r.AssertSpeed(isVisibleInTime(lag), "during the import, writes are visible within 1 s (p50) and 3 s (p99)",
		"at most %s and %s ms; %d probes failed", report.Milliseconds(lag.P50), report.Milliseconds(lag.P99), lag.TimedOut)
}

// isVisibleInTime reports whether lag is within the limits. Its quantiles omit failed probes, so there must be none.
func isVisibleInTime(lag meter.Distribution) bool {
	return lag.Count > 0 && lag.TimedOut == 0 && lag.P50 < maxLagP50 && lag.P99 < maxLagP99
}

func assertLagBounded(r *report.Record, t *load.Trial) {
	rising, slow := t.LinksWithRisingLag(), []string{}
	for _, l := range t.Links {
		if !isVisibleInTime(l.VisibilityLag) {
			slow = append(slow, l.Name)
		}
	}
	r.AssertSpeed(len(rising) == 0 && len(t.Links) > 0, "the lag of no link rises", "%s in %v", formatOffendersOrNone(rising, len(t.Links)), t.Load.Duration)
	r.AssertSpeed(len(slow) == 0 && len(t.Links) > 0, "writes are visible elsewhere within 1 s (p50) and 3 s (p99)", "%s", cmp.Or(strings.Join(slow, ", "), formatWorstLag(t.Links)))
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
		most = max(most, p.PeakRSS)
		if p.RSS.Summary.Count == 0 || p.RSS.Regression.TotalIncrease() > maxMemoryGrowth*p.RSS.Summary.Median {
			rising = append(rising, p.Name)
		}
	}
	if t.Load.Duration >= warmUpDuration {
		r.AssertTiming(len(rising) == 0, "the memory of no region rises by more than 5 %", "%s", formatOffendersOrNone(rising, regions))
	}
	r.AssertTiming(most > 0 && most <= maxBytes, fmt.Sprintf("a region takes at most %s", formatMegabytes(maxBytes)), "%s", formatMegabytes(most))
}

// assertLiveHeapBounded compares the lowest live heap in the last sixth of the run with that in the middle third.
// Requests in progress raise some samples, whereas a leak raises all.
func assertLiveHeapBounded(r *report.Record, f *findings) {
	if f.Load.Duration < warmUpDuration {
		return
	}
	lowest := func(periods []load.Period) float64 {
		return trend.SummariseBy(periods, func(p load.Period) float64 { return p.LiveHeapBytes }).Min
	}
	n := len(f.Course)
	middle, last := lowest(f.Course[n/3:2*n/3]), lowest(f.Course[5*n/6:])
	r.AssertTiming(last > 0 && last <= middle*(1+maxMemoryGrowth), "the live heap rises by at most 5 %",
		"at least %s in the middle third, and %s in the last sixth", formatMegabytes(middle), formatMegabytes(last))
}

func formatOffendersOrNone(offenders []string, of int) string {
	return cmp.Or(strings.Join(offenders, ", "), fmt.Sprintf("none of %d", of))
}

// formatCounts formats counts by kind, as in "3 status, 1 timeout".
func formatCounts[N int | uint64](counts map[string]N) string {
	var parts []string
	for _, kind := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprintf("%d %s", counts[kind], kind))
	}
	return cmp.Or(strings.Join(parts, ", "), "none")
}

func formatMegabytes(n float64) string { return fmt.Sprintf("%.0f MB", n/1e6) }
