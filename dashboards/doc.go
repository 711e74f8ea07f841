// Package dashboards holds the Grafana dashboards and Prometheus alerts for Pangea, and writes the Prometheus
// configuration of the local stack. It is not a stable API.
//
//	grafana/       a board for each question; README.md lists them
//	provisioning/  points Grafana to the boards and to Prometheus
//	prometheus/    scrape configuration, alerts and their tests
//
// The tests require a unit, a description and an invariant for each panel, and a section of
// docs/runbook.md for each alert. `go tool task test:boards` checks on a live stack, under load
// and faults, that no expression fails or is empty.
package dashboards
