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

// readMetrics returns the counts since the regions started. It omits a region that does not respond.
func readMetrics(regions map[string]*client.Client) regionMetrics {
	all := regionMetrics{Problems: map[string]int{}, OverloadRefusals: map[string]int{}}
	for _, c := range regions {
		metrics, _ := meter.ScrapeMetrics(c)
		addCounts(all.Problems, metrics["pangea_problems_total"], "problem")
		addCounts(all.OverloadRefusals, metrics["pangea_writer_overload_refusals_total"], "kind")
		for _, m := range metrics["go_gc_gogc_percent"].GetMetric() {
			all.GCPercent = max(all.GCPercent, m.GetGauge().GetValue())
		}
	}
	return all
}

// since returns m with only the counts that were added after the earlier reading.
func (m regionMetrics) since(earlier regionMetrics) regionMetrics {
	m.Problems, m.OverloadRefusals = increase(earlier.Problems, m.Problems), increase(earlier.OverloadRefusals, m.OverloadRefusals)
	return m
}

// addCounts adds the counters of a family to counts, by the value of a label.
func addCounts(counts map[string]int, family *dto.MetricFamily, label string) {
	for _, m := range family.GetMetric() {
		counts[scrape.Label(m, label)] += int(m.GetCounter().GetValue())
	}
}

// increase returns the counts that have risen, and by how much.
func increase(before, after map[string]int) map[string]int {
	risen := map[string]int{}
	for kind, n := range after {
		if n > before[kind] {
			risen[kind] = n - before[kind]
		}
	}
	return risen
}
