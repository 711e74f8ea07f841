package lag

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

func buildRecord(rounds []trialsAtRisingRates, difference string) *report.Record {
	trialsByRate, links := groupByRate(rounds), rounds[0][0].Links
	r := &report.Record{
		Title: "Replication lag against the rate of writes",
		Description: fmt.Sprintf("wrk sends writes directly to the regions, at a rate that rises in steps of %v. Each of %d rounds ends "+
			"with an unthrottled step. Each step is evaluated over its last two thirds, and starts when all regions have caught up. "+
			"The probes of lag wait for version vectors, so the regions ship each entry at once.",
			rounds[0][0].Load.Duration, len(rounds)),
		Tables:  []report.Table{sustainedRatesTable(rounds, links), resultsByRateTable(trialsByRate, links)},
		Charts:  charts(trialsByRate, links),
		RawData: rounds,
	}
	grewAtOnce, stuck := map[string]bool{}, 0
	for _, climbed := range rounds {
		for _, l := range links {
			if climbed.lagGrew(climbed[0], l.Name) {
				grewAtOnce[l.Name] = true
			}
		}
		if climbed[len(climbed)-1].DrainTime < 0 {
			stuck++
		}
	}
	knee, grew := maxRateSustainedByAllLinks(rounds)
	found := fmt.Sprintf("%d of %d links; up to %.0f writes/s none does", len(grewAtOnce), len(links), knee)
	if !grew {
		found += ", which is the highest rate that the regions accept"
	}
	r.AssertSpeed(len(grewAtOnce) == 0, "no lag grows at the lowest rate", "%s", found)
	r.AssertTiming(stuck == 0, "the backlog drains after each step", "%d of %d rounds ended with a backlog", stuck, len(rounds))
	load.AssertAllAcknowledged(r, slices.Concat(rounds...)...)
	r.AssertionGroup("").AssertConverged(difference)
	return r
}

// groupByRate groups the trials of all rounds by offered rate, in ascending order. Trials without a rate limit come
// last.
func groupByRate(rounds []trialsAtRisingRates) (trialsByRate [][]*load.Trial) {
	all := slices.Concat(rounds...)
	slices.SortStableFunc(all, func(a, b *load.Trial) int { return cmp.Compare(rateSortKey(a), rateSortKey(b)) })
	for i, step := range all {
		if i == 0 || step.Load.Rate != all[i-1].Load.Rate {
			trialsByRate = append(trialsByRate, nil)
		}
		trialsByRate[len(trialsByRate)-1] = append(trialsByRate[len(trialsByRate)-1], step)
	}
	return trialsByRate
}

func rateSortKey(step *load.Trial) float64 {
	if step.Load.Rate == unlimitedRate {
		return math.Inf(1)
	}
	return step.Load.Rate
}

func sustainedRatesTable(rounds []trialsAtRisingRates, links []load.LinkStats) report.Table {
	t := report.Table{
		Caption: "The knee of each link: the highest rate, in writes/s on all regions, before the first step at which its lag grew.",
		Header:  []string{"link", "median", "each round"},
	}
	for _, l := range links {
		var each []string
		median := trend.SummariseBy(rounds, func(r trialsAtRisingRates) float64 {
			rate, grew := r.maxRateBeforeLag(l.Name)
			text := fmt.Sprintf("%.0f", rate)
			if !grew {
				text = "none up to " + text
			}
			each = append(each, text)
			return rate
		}).Median
		t.Add(l.Name, fmt.Sprintf("%.0f", median), strings.Join(each, ", "))
	}
	return t
}

func resultsByRateTable(trialsByRate [][]*load.Trial, links []load.LinkStats) report.Table {
	t := report.Table{
		Caption: "Medians and ranges of the rounds. A link's column has the time until a write is visible across it (p50, in ms).",
		Header:  []string{"offered", "achieved", "write p99 ms", "read p99 ms", "drained after s"},
	}
	for _, l := range links {
		t.Header = append(t.Header, l.Name)
	}
	for _, level := range trialsByRate {
		var shown []string
		for _, l := range links {
			shown = append(shown, trend.SummariseBy(level, visibilityLagGetter(l.Name, visibilityLagP50)).FormatRange("%.0f"))
		}
		t.Add(level[0].Load.DescribeRate(), trend.SummariseBy(level, (*load.Trial).Rate).FormatRange("%.0f"), trend.SummariseBy(level, (*load.Trial).WriteP99).FormatRange("%.1f"),
			trend.SummariseBy(level, (*load.Trial).ReadP99).FormatRange("%.1f"), trend.SummariseBy(level, (*load.Trial).DrainSeconds).FormatRange("%.2f"), shown)
	}
	return t
}

func visibilityLagP50(l load.LinkStats) time.Duration { return l.VisibilityLag.P50 }
func visibilityLagP99(l load.LinkStats) time.Duration { return l.VisibilityLag.P99 }

// visibilityLagGetter returns a function that extracts a quantile of the link's visibility lag from a trial, in milliseconds.
func visibilityLagGetter(link string, quantile func(load.LinkStats) time.Duration) func(*load.Trial) float64 {
	return linkMetricGetter(link, func(l load.LinkStats) float64 {
		if l.VisibilityLag.Count == 0 {
			return math.NaN()
		}
		return 1000 * quantile(l).Seconds()
	})
}

// linkMetricGetter returns a function that reads the link's metric from a trial, or NaN if the trial lacks the link.
func linkMetricGetter(link string, metric func(load.LinkStats) float64) func(*load.Trial) float64 {
	return func(step *load.Trial) float64 {
		if l, ok := findLink(step, link); ok {
			return metric(l)
		}
		return math.NaN()
	}
}

// charts plots the median results at each offered rate against the achieved rate.
func charts(trialsByRate [][]*load.Trial, links []load.LinkStats) []report.Chart {
	chart := func(title, unit string, log bool) report.Chart {
		return report.Chart{Title: title, X: report.Axis{Label: "writes/s achieved, all regions"}, Y: report.Axis{Label: unit, LogScale: log}}
	}
	add := func(c *report.Chart, name string, figure func(*load.Trial) float64) {
		curve := report.Curve{Name: name, ShowPoints: true}
		for _, level := range trialsByRate {
			if y := trend.SummariseBy(level, figure); y.Count > 0 {
				curve.Points = append(curve.Points, report.XY{X: trend.SummariseBy(level, (*load.Trial).Rate).Median, Y: y.Median})
			}
		}
		slices.SortFunc(curve.Points, func(a, b report.XY) int { return cmp.Compare(a.X, b.X) })
		c.Curves = append(c.Curves, curve)
	}
	middle := chart("From a write's acknowledgement to its being read elsewhere: p50", "ms", true)
	late := chart("From a write's acknowledgement to its being read elsewhere: p99", "ms", true)
	rising := chart("How fast the lag rises while the load stays the same", "ms per second", false)
	for _, l := range links {
		add(&middle, l.Name, visibilityLagGetter(l.Name, visibilityLagP50))
		add(&late, l.Name, visibilityLagGetter(l.Name, visibilityLagP99))
		add(&rising, l.Name, linkMetricGetter(l.Name, func(l load.LinkStats) float64 { return 1000 * l.Lag.Regression.Slope }))
	}
	latency := chart("Latency in the client's region: p99", "ms", true)
	add(&latency, "write", (*load.Trial).WriteP99)
	add(&latency, "read", (*load.Trial).ReadP99)
	return []report.Chart{middle, late, rising, latency}
}
