// Package measure aggregates the responses of a run: outcomes, latencies and serving regions, per class and per target.
//
// Guarantees: latency counts from an operation's scheduled time rather than its send time, so a stall counts against
// every operation that it delayed (no coordinated omission). Percentiles cover only successful operations; failures are
// counted but not timed. An outcome is Unknown unless it is certain.
package measure
