package scrape

import (
	"fmt"
	"io"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// Metrics holds the metric families of one scrape, by name.
type Metrics map[string]*dto.MetricFamily

// Read reads the text format of Prometheus.
func Read(text io.Reader) (Metrics, error) {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(text)
	if err != nil {
		return nil, fmt.Errorf("read /metrics: %w", err)
	}
	return families, nil
}

// Sum returns the total of the counters in the family name for which match returns true. A nil match selects all
// counters.
func (m Metrics) Sum(name string, match func(*dto.Metric) bool) (total float64) {
	for _, metric := range m[name].GetMetric() {
		if match == nil || match(metric) {
			total += metric.GetCounter().GetValue()
		}
	}
	return total
}

// Label returns the value of the metric's label with the given name, or "" if there is no such label.
func Label(m *dto.Metric, name string) string {
	for _, l := range m.GetLabel() {
		if l.GetName() == name {
			return l.GetValue()
		}
	}
	return ""
}
