// Package scrape parses the Prometheus metrics of a process, for the console and for experiments.
//
// Histograms can be added and subtracted, so that a quantile can cover a recent interval instead of the whole uptime.
// Unparsable input is an error. A missing metric family counts as empty, because its series may appear later.
package scrape
