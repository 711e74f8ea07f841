package dashboards

import (
	"embed"
	"regexp"
	"slices"
)

//go:embed grafana/*.json
var boards embed.FS

var metricName = regexp.MustCompile(`\bpangea_\w+`)

// MetricNames returns the sorted names of the Pangea metrics that the dashboards and alerts use.
func MetricNames() ([]string, error) {
	names := metricName.FindAllString(string(alerts), -1)
	files, err := boards.ReadDir("grafana")
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		text, err := boards.ReadFile("grafana/" + file.Name())
		if err != nil {
			return nil, err
		}
		names = append(names, metricName.FindAllString(string(text), -1)...)
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}
