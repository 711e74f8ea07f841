package dashboards

import (
	_ "embed"
	"fmt"
	"os"
	"path/filepath"

	"github.com/goccy/go-yaml"

	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

//go:embed prometheus/prometheus.yml
var prometheusTemplate []byte

//go:embed prometheus/alerts.yml
var alerts []byte

// WritePrometheusConfig writes the Prometheus configuration for the topology, and the alert rules, into dir. It returns
// the path of the configuration file.
func WritePrometheusConfig(dir string, t *topology.Topology) (file string, err error) {
	config, err := scrapeConfig(t)
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	if err := os.WriteFile(filepath.Join(dir, "alerts.yml"), alerts, 0o644); err != nil {
		return "", err
	}
	file = filepath.Join(dir, "prometheus.yml")
	return file, os.WriteFile(file, config, 0o644)
}

// scrapeConfig returns prometheus.yml with the topology's regions and routers as its targets.
func scrapeConfig(t *topology.Topology) ([]byte, error) {
	var config struct {
		Jobs []map[string]any `yaml:"scrape_configs"`
		Rest map[string]any   `yaml:",inline"`
	}
	if err := yaml.Unmarshal(prometheusTemplate, &config); err != nil {
		return nil, fmt.Errorf("read prometheus.yml: %w", err)
	}
	for _, job := range config.Jobs {
		var targets []map[string]any
		for _, r := range t.Regions {
			address := map[any]string{"region": r.HTTP, "router": r.Router}[job["job_name"]]
			targets = append(targets, map[string]any{"targets": []string{address}, "labels": map[string]string{"region": r.Name}})
		}
		job["static_configs"] = targets
		if t.TrustPath != "" {
			enableTLS(job, t)
		}
	}
	return yaml.Marshal(config)
}

// enableTLS configures a scrape job to use TLS and the token of the role reader.
func enableTLS(job map[string]any, t *topology.Topology) {
	dir, err := filepath.Abs(t.TrustDir()) // Prometheus resolves a relative path against its configuration file
	if err != nil {
		dir = t.TrustDir()
	}
	job["scheme"] = t.Scheme()
	job["tls_config"] = map[string]string{"ca_file": trust.AuthorityFile(dir)}
	job["authorization"] = map[string]string{"credentials_file": trust.TokenFile(dir, trust.RoleReader)}
}
