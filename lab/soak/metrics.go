package soak

import (
	dto "github.com/prometheus/client_model/go"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/scrape"
	"github.com/pangea-db/pangea/lab/meter"
)

// regionMetrics holds the metrics of all regions that the record reports.
type regionMetrics struct {
	// Problems counts error responses, by problem type.
	Problems map[string]int `json:"problems,omitempty"`
	// OverloadRefusals counts the writes that were refused as overloaded, by kind of work.
	OverloadRefusals map[string]int `json:"overload_refusals,omitempty"`
	// GCPercent is the highest GOGC that a region reports.
	GCPercent float64 `json:"gc_percent,omitempty"`
}

// scrapeAll returns the metrics of each region. It omits a region that does not respond.
func scrapeAll(regions map[string]*client.Client) map[string]scrape.Metrics {
	all := map[string]scrape.Metrics{}
	for name, c := range regions {
		if metrics, err := meter.ScrapeMetrics(c); err == nil {
			all[name] = metrics
		}
	}
	return all
}

// metricsBetween returns what the regions counted between two results of scrapeAll. It omits a region that one lacks.
func metricsBetween(before, after map[string]scrape.Metrics) regionMetrics {
	sum := regionMetrics{Problems: map[string]int{}, OverloadRefusals: map[string]int{}}
	for name, last := range after {
		if first, ok := before[name]; ok {
			addIncrease(sum.Problems, first, last, "pangea_problems_total", "problem")
			addIncrease(sum.OverloadRefusals, first, last, "pangea_writer_overload_refusals_total", "kind")
		}
		for _, m := range last["go_gc_gogc_percent"].GetMetric() {
			sum.GCPercent = max(sum.GCPercent, m.GetGauge().GetValue())
		}
	}
	return sum
}

// addIncrease adds the increase of each counter of a family to counts, by the value of its only label.
func addIncrease(counts map[string]int, first, last scrape.Metrics, family, label string) {
	for _, m := range last[family].GetMetric() {
		value := scrape.Label(m, label)
		earlier := first.Sum(family, func(other *dto.Metric) bool { return scrape.Label(other, label) == value })
		if n := int(m.GetCounter().GetValue() - earlier); n > 0 {
			counts[value] += n
		}
	}
}
