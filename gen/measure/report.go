package measure

import (
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/pangea-db/pangea/gen/workload"
)

// Report holds the statistics of a run.
type Report struct {
	OfferedRate float64       `json:"offered"` // requested operations per second
	Elapsed     time.Duration `json:"elapsed_ns"`
	Rows        []LatencyRow  `json:"rows"`   // statistics per data class, with separate rows for writes and reads
	Writes      LatencyRow    `json:"writes"` // combined statistics of the writes to all data classes
	Reads       LatencyRow    `json:"reads"`
	Total       LatencyRow    `json:"total"`
	Targets     []TargetStats `json:"places"`
	Pacing      PacingStats   `json:"pacing"`
}

// LatencyRow is one line of the latency table.
type LatencyRow struct {
	Name                string        `json:"name"`
	Count               uint64        `json:"count"`
	SuccessesPerSecond  float64       `json:"per_second"` // successful operations per second
	SuccessCount        uint64        `json:"ok"`
	RefusedCount        uint64        `json:"refused"`
	UnavailableCount    uint64        `json:"unavailable"`
	UnknownOutcomeCount uint64        `json:"unanswered"`
	P50                 time.Duration `json:"p50_ns"`
	P95                 time.Duration `json:"p95_ns"`
	P99                 time.Duration `json:"p99_ns"`
	P999                time.Duration `json:"p99_9_ns"`
	Max                 time.Duration `json:"max_ns"`
}

// TargetStats says which regions served the requests to one target, and the longest time without a successful response.
type TargetStats struct {
	Name              string            `json:"name"`
	ResponsesByRegion map[string]uint64 `json:"served_by"`
	LongestOutage     Outage            `json:"longest_gap"`
}

// PacingStats describes how closely the generator kept to its schedule.
type PacingStats struct {
	SendDelayP99           time.Duration `json:"late_p99_ns"` // p99 delay from scheduled time to send time
	SendDelayMax           time.Duration `json:"late_max_ns"`
	OpsDelayedBySaturation uint64        `json:"saturated"`  // operations delayed by the limit on requests in flight
	SenderWaitTime         time.Duration `json:"blocked_ns"` // total time spent waiting at the limit on requests in flight
	InFlightAtEnd          int           `json:"backlog"`    // number of operations still awaiting a response when the generator stopped sending
}

// minSuccessFraction is the fraction of the offered load that must succeed for the rate to count as sustained.
// maxSendDelay is the p99 send delay above which the generator counts as saturated.
const (
	minSuccessFraction = 0.99
	maxSendDelay       = 50 * time.Millisecond
)

// WasRateSustained reports whether the service kept up with the offered rate. Nearly all operations must have
// succeeded, and none may have waited for a free sender. At most one second of load may be outstanding at the end.
func (r *Report) WasRateSustained() bool {
	return r.Total.SuccessesPerSecond >= minSuccessFraction*r.OfferedRate &&
		r.Pacing.OpsDelayedBySaturation == 0 && float64(r.Pacing.InFlightAtEnd) <= max(r.OfferedRate, 1)
}

// GeneratorSaturated reports whether the generator, not the service, may be
// what limited the run.
func (r *Report) GeneratorSaturated() bool {
	return r.Pacing.OpsDelayedBySaturation > 0 || r.Pacing.SendDelayP99 > maxSendDelay
}

// Report returns the statistics of a run, given its offered rate, start time and duration. Call it after the last call
// of Record.
func (r *Recorder) Report(offered float64, start time.Time, elapsed time.Duration) *Report {
	r.mu.Lock()
	defer r.mu.Unlock()
	report := &Report{
		OfferedRate: offered, Elapsed: elapsed,
		Writes: r.writeStats.summarize("writes", elapsed), Reads: r.readStats.summarize("reads", elapsed), Total: r.totalStats.summarize("all", elapsed),
	}
	for _, key := range allOpCategories() {
		if row := r.statsByCategory[key]; row != nil {
			report.Rows = append(report.Rows, row.summarize(key.name(), elapsed))
		}
	}
	for _, p := range r.targets {
		report.Targets = append(report.Targets, p.summarize(start.Add(elapsed)))
	}
	report.Pacing = PacingStats{SendDelayP99: quantile(r.sendDelays, 99), SendDelayMax: maxRecordedDuration(r.sendDelays)}
	return report
}

// allOpCategories returns all operation categories, in the order of the rows of the latency table.
func allOpCategories() (keys []opCategory) {
	for _, class := range workload.Classes() {
		keys = append(keys, opCategory{class: class}, opCategory{class: class, isRead: true})
	}
	return append(keys, opCategory{isMultiRecord: true}, opCategory{isMultiRecord: true, isRead: true})
}

func (k opCategory) name() string {
	name := k.class.String()
	if k.isMultiRecord {
		name = workload.Batch.String()
	}
	if k.isRead {
		return name + " read"
	}
	return name
}

func (w *opStats) summarize(name string, elapsed time.Duration) LatencyRow {
	return LatencyRow{
		Name:                name,
		Count:               w.totalCount(),
		SuccessesPerSecond:  float64(w.countByOutcome[OK]) / max(elapsed, time.Nanosecond).Seconds(),
		SuccessCount:        w.countByOutcome[OK],
		RefusedCount:        w.countByOutcome[Refused],
		UnavailableCount:    w.countByOutcome[Unavailable],
		UnknownOutcomeCount: w.countByOutcome[Unknown],
		P50:                 quantile(w.latency, 50),
		P95:                 quantile(w.latency, 95),
		P99:                 quantile(w.latency, 99),
		P999:                quantile(w.latency, 99.9),
		Max:                 maxRecordedDuration(w.latency),
	}
}

func maxRecordedDuration(h *hdrhistogram.Histogram) time.Duration {
	return time.Duration(h.Max()) * time.Microsecond
}
