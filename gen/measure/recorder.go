package measure

import (
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/gen/workload"
)

// maxLatency is the upper bound of the histograms. Larger latencies are clamped to it.
const maxLatency = 10 * time.Minute

// Sample is one operation with its timing and response.
type Sample struct {
	Op              workload.Op
	Target          int // index of the endpoint that received the request
	Due, Sent, Done time.Time
	Response        client.Response
	Err             error
}

// Recorder collects the samples of a run. It is safe for concurrent use.
type Recorder struct {
	mu       sync.Mutex
	rows     map[rowKey]*row
	writes   row
	reads    row
	all      row
	lateness *hdrhistogram.Histogram // the generator's own delay from scheduled time to send time
	targets  []*targetTracker
	tally    *Tally
}

type rowKey struct {
	class     workload.Class
	read      bool
	multiLine bool // whether the operation is an atomic batch or a multi-record read; the class field is then unused
}

// row accumulates the outcomes and latencies of one kind of operation.
type row struct {
	count   [numOutcomes]uint64
	latency *hdrhistogram.Histogram // latencies of successful operations, in microseconds
}

// NewRecorder returns a Recorder for a run that begins at start and sends to the named targets.
func NewRecorder(start time.Time, places []string) *Recorder {
	r := &Recorder{
		rows:     map[rowKey]*row{},
		writes:   row{latency: newHistogram()},
		reads:    row{latency: newHistogram()},
		all:      row{latency: newHistogram()},
		lateness: newHistogram(),
		tally:    NewTally(),
	}
	for _, name := range places {
		r.targets = append(r.targets, newTargetTracker(name, start))
	}
	return r
}

// Record adds the outcome and latency of one operation to the statistics.
func (r *Recorder) Record(s Sample) {
	outcome := OutcomeOf(s.Op.Kind, s.Response.Status, s.Err)
	r.mu.Lock()
	defer r.mu.Unlock()
	observe(r.lateness, s.Sent.Sub(s.Due))
	latency := s.Done.Sub(s.Due)
	r.all.add(outcome, latency)
	r.readOrWriteRow(s.Op).add(outcome, latency)
	r.row(s.Op).add(outcome, latency)
	r.targets[s.Target].add(outcome, s.Response.ServedBy, s.Done)
	r.updateTally(s.Op, outcome)
}

func (r *Recorder) readOrWriteRow(op workload.Op) *row {
	if op.Kind == workload.Read {
		return &r.reads
	}
	return &r.writes
}

func (r *Recorder) row(op workload.Op) *row {
	key := rowKey{class: op.Class, read: op.Kind == workload.Read}
	if op.Lines != nil {
		key = rowKey{read: key.read, multiLine: true}
	}
	if r.rows[key] == nil {
		r.rows[key] = &row{latency: newHistogram()}
	}
	return r.rows[key]
}

// updateTally adds an increment or decrement to the per-counter sums that predict the counters' final values (I9). It
// ignores other operations.
func (r *Recorder) updateTally(op workload.Op, outcome Outcome) {
	by := op.Amount
	switch {
	case op.Deletable: // skip counters that may be deleted: their final value is not the sum of their writes
		return
	case op.Kind == workload.Decr:
		by = -by
	case op.Kind != workload.Incr:
		return
	}
	switch outcome {
	case OK:
		r.tally.AddAcknowledged(op.Key, by)
	case Unknown:
		r.tally.AddUnknown(op.Key, by)
	}
}

// Tally returns the sums of the counter writes. It must not be called before the last call of Record has returned.
func (r *Recorder) Tally() *Tally { return r.tally }

// Progress holds the running totals of a run.
type Progress struct {
	Done, Errors uint64
	P99          time.Duration
}

// Progress returns the totals of the run so far.
func (r *Recorder) Progress() Progress {
	r.mu.Lock()
	defer r.mu.Unlock()
	done := r.all.total()
	return Progress{Done: done, Errors: done - r.all.count[OK], P99: quantile(r.all.latency, 99)}
}

func (w *row) add(outcome Outcome, latency time.Duration) {
	w.count[outcome]++
	if outcome == OK {
		observe(w.latency, latency)
	}
}

func (w *row) total() uint64 {
	sum := uint64(0)
	for _, n := range w.count {
		sum += n
	}
	return sum
}

func newHistogram() *hdrhistogram.Histogram {
	return hdrhistogram.New(1, maxLatency.Microseconds(), 3)
}

func observe(h *hdrhistogram.Histogram, d time.Duration) {
	d = min(max(d, time.Microsecond), maxLatency)
	_ = h.RecordValue(d.Microseconds()) // cannot fail: the duration was clamped to the histogram's range
}

func quantile(h *hdrhistogram.Histogram, percent float64) time.Duration {
	return time.Duration(h.ValueAtQuantile(percent)) * time.Microsecond
}
