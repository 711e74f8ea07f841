package soak

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/report"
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
