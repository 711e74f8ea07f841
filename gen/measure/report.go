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
	Rows        []Row         `json:"rows"`   // statistics per data class, with separate rows for writes and reads
	Writes      Row           `json:"writes"` // combined statistics of the writes to all data classes
	Reads       Row           `json:"reads"`
	Total       Row           `json:"total"`
	Targets     []TargetStats `json:"places"`
	Pacing      Pacing        `json:"pacing"`
}

// Row is one line of the latency table.
type Row struct {
	Name           string        `json:"name"`
	Count          uint64        `json:"count"`
	PerSecond      float64       `json:"per_second"` // successful operations per second
	OK             uint64        `json:"ok"`
	Refused        uint64        `json:"refused"`
	Unavailable    uint64        `json:"unavailable"`
	UnknownOutcome uint64        `json:"unanswered"`
	P50            time.Duration `json:"p50_ns"`
	P95            time.Duration `json:"p95_ns"`
	P99            time.Duration `json:"p99_ns"`
	P999           time.Duration `json:"p99_9_ns"`
	Max            time.Duration `json:"max_ns"`
}

// TargetStats says which regions served the requests to one target, and the longest time without a successful response.
type TargetStats struct {
	Name       string            `json:"name"`
	ServedBy   map[string]uint64 `json:"served_by"`
	LongestGap Gap               `json:"longest_gap"`
}

// Pacing describes how closely the generator kept to its schedule.
type Pacing struct {
	LateP99   time.Duration `json:"late_p99_ns"` // p99 delay from scheduled time to send time
	LateMax   time.Duration `json:"late_max_ns"`
	Saturated uint64        `json:"saturated"`  // operations delayed by the limit on requests in flight
	Blocked   time.Duration `json:"blocked_ns"` // total time spent waiting at the limit on requests in flight
	Backlog   int           `json:"backlog"`    // number of operations still awaiting a response when the generator stopped sending
}

// minSuccessFraction is the fraction of the offered load that must succeed for the rate to count as sustained.
// maxSendDelay is the p99 send delay above which the generator counts as saturated.
const (
	minSuccessFraction = 0.99
	maxSendDelay       = 50 * time.Millisecond
)

// SustainedRate reports whether the service kept up with the offered rate. Nearly all operations must have succeeded,
// and the generator must never have reached its limit on requests in flight. At most one second's worth of operations
// may have been outstanding at the end, because late responses also count as successes.
func (r *Report) SustainedRate() bool {
	return r.Total.PerSecond >= minSuccessFraction*r.OfferedRate &&
		r.Pacing.Saturated == 0 && float64(r.Pacing.Backlog) <= max(r.OfferedRate, 1)
}

// GeneratorSaturated reports whether the generator, not the service, may be
// what limited the run.
func (r *Report) GeneratorSaturated() bool {
	return r.Pacing.Saturated > 0 || r.Pacing.LateP99 > maxSendDelay
}

// Report returns the statistics of a run, given its offered rate, start time and duration. Call it after the last call
// of Record.
func (r *Recorder) Report(offered float64, start time.Time, elapsed time.Duration) *Report {
	r.mu.Lock()
	defer r.mu.Unlock()
	report := &Report{
		OfferedRate: offered, Elapsed: elapsed,
		Writes: r.writes.report("writes", elapsed), Reads: r.reads.report("reads", elapsed), Total: r.all.report("all", elapsed),
	}
	for _, key := range rowKeys() {
		if row := r.rows[key]; row != nil {
			report.Rows = append(report.Rows, row.report(key.name(), elapsed))
		}
	}
	for _, p := range r.targets {
		report.Targets = append(report.Targets, p.report(start.Add(elapsed)))
	}
	report.Pacing = Pacing{LateP99: quantile(r.lateness, 99), LateMax: largest(r.lateness)}
	return report
}

// rowKeys returns all operation categories, in the order of the rows of the latency table.
func rowKeys() (keys []rowKey) {
	for _, class := range workload.Classes() {
		keys = append(keys, rowKey{class: class}, rowKey{class: class, read: true})
	}
	return append(keys, rowKey{multiLine: true}, rowKey{multiLine: true, read: true})
}

func (k rowKey) name() string {
	name := k.class.String()
	if k.multiLine {
		name = workload.Batch.String()
	}
	if k.read {
		return name + " read"
	}
	return name
}

func (w *row) report(name string, elapsed time.Duration) Row {
	return Row{
		Name:           name,
		Count:          w.total(),
		PerSecond:      float64(w.count[OK]) / max(elapsed, time.Nanosecond).Seconds(),
		OK:             w.count[OK],
		Refused:        w.count[Refused],
		Unavailable:    w.count[Unavailable],
		UnknownOutcome: w.count[Unknown],
		P50:            quantile(w.latency, 50),
		P95:            quantile(w.latency, 95),
		P99:            quantile(w.latency, 99),
		P999:           quantile(w.latency, 99.9),
		Max:            largest(w.latency),
	}
}

func largest(h *hdrhistogram.Histogram) time.Duration {
	return time.Duration(h.Max()) * time.Microsecond
}
