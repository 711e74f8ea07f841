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
	Op                               workload.Op
	TargetIndex                      int // index of the endpoint that received the request
	ScheduledAt, SentAt, CompletedAt time.Time
	Response                         client.Response
	Err                              error
}

// Recorder collects the samples of a run. It is safe for concurrent use.
type Recorder struct {
	mu              sync.Mutex
	statsByCategory map[opCategory]*opStats
	writeStats      opStats
	readStats       opStats
	totalStats      opStats
	sendDelays      *hdrhistogram.Histogram // the generator's own delay from scheduled time to send time
	targets         []*availabilityTracker
	counterTally    *CounterTally
}

type opCategory struct {
	class         workload.DataClass
	isRead        bool
	isMultiRecord bool // whether the operation is an atomic batch or a multi-record read; the class field is then unused
}

// opStats accumulates the outcomes and latencies of one kind of operation.
type opStats struct {
	countByOutcome [numOutcomes]uint64
	latency        *hdrhistogram.Histogram // latencies of successful operations, in microseconds
}

// NewRecorder returns a Recorder for a run that begins at start and sends to the named targets.
func NewRecorder(start time.Time, targetNames []string) *Recorder {
	r := &Recorder{
		statsByCategory: map[opCategory]*opStats{},
		writeStats:      opStats{latency: newHistogram()},
		readStats:       opStats{latency: newHistogram()},
		totalStats:      opStats{latency: newHistogram()},
		sendDelays:      newHistogram(),
		counterTally:    NewCounterTally(),
	}
	for _, name := range targetNames {
		r.targets = append(r.targets, newAvailabilityTracker(name, start))
	}
	return r
}

// Record adds the outcome and latency of one operation to the statistics.
func (r *Recorder) Record(s Sample) {
	outcome := OutcomeOf(s.Op.Kind, s.Response.Status, s.Err)
	r.mu.Lock()
	defer r.mu.Unlock()
	recordDuration(r.sendDelays, s.SentAt.Sub(s.ScheduledAt))
	latency := s.CompletedAt.Sub(s.ScheduledAt)
	r.totalStats.add(outcome, latency)
	r.readOrWriteStats(s.Op).add(outcome, latency)
	r.statsForOp(s.Op).add(outcome, latency)
	r.targets[s.TargetIndex].add(outcome, s.Response.ServedBy, s.CompletedAt)
	r.tallyCounterWrite(s.Op, outcome)
}

func (r *Recorder) readOrWriteStats(op workload.Op) *opStats {
	if op.Kind == workload.Read {
		return &r.readStats
	}
	return &r.writeStats
}

func (r *Recorder) statsForOp(op workload.Op) *opStats {
	key := opCategory{class: op.Class, isRead: op.Kind == workload.Read}
	if op.BatchLines != nil {
		key = opCategory{isRead: key.isRead, isMultiRecord: true}
	}
	if r.statsByCategory[key] == nil {
		r.statsByCategory[key] = &opStats{latency: newHistogram()}
	}
	return r.statsByCategory[key]
}

// tallyCounterWrite adds an increment or decrement to the per-counter sums that predict the counters' final values (I9). It
// ignores other operations.
func (r *Recorder) tallyCounterWrite(op workload.Op, outcome Outcome) {
	by := op.CounterAmount
	switch {
	case op.RecordMayBeDeleted: // skip counters that may be deleted: their final value is not the sum of their writes
		return
	case op.Kind == workload.Decr:
		by = -by
	case op.Kind != workload.Incr:
		return
	}
	switch outcome {
	case OK:
		r.counterTally.AddAcknowledged(op.Key, by)
	case Unknown:
		r.counterTally.AddUnknownOutcome(op.Key, by)
	}
}

// Tally returns the sums of the counter writes. It must not be called before the last call of Record has returned.
func (r *Recorder) Tally() *CounterTally { return r.counterTally }

// Progress holds the running totals of a run.
type Progress struct {
	CompletedOps, FailedOps uint64
	P99                     time.Duration
}

// Progress returns the totals of the run so far.
func (r *Recorder) Progress() Progress {
	r.mu.Lock()
	defer r.mu.Unlock()
	done := r.totalStats.totalCount()
	return Progress{CompletedOps: done, FailedOps: done - r.totalStats.countByOutcome[OK], P99: quantile(r.totalStats.latency, 99)}
}

func (w *opStats) add(outcome Outcome, latency time.Duration) {
	w.countByOutcome[outcome]++
	if outcome == OK {
		recordDuration(w.latency, latency)
	}
}

func (w *opStats) totalCount() uint64 {
	sum := uint64(0)
	for _, n := range w.countByOutcome {
		sum += n
	}
	return sum
}

func newHistogram() *hdrhistogram.Histogram {
	return hdrhistogram.New(1, maxLatency.Microseconds(), 3)
}

func recordDuration(h *hdrhistogram.Histogram, d time.Duration) {
	d = min(max(d, time.Microsecond), maxLatency)
	_ = h.RecordValue(d.Microseconds()) // cannot fail: the duration was clamped to the histogram's range
}

func quantile(h *hdrhistogram.Histogram, percent float64) time.Duration {
	return time.Duration(h.ValueAtQuantile(percent)) * time.Microsecond
}
