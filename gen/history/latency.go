package history

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

// The range, in nanoseconds, and the precision of the latency histograms.
const (
	minLatency        = int64(time.Microsecond)
	maxLatency        = int64(10 * time.Minute)
	significantDigits = 3
)

// latencyHistograms collects the latencies of successful operations for the current logging interval. Each data class has one
// histogram for writes and one for reads. Latency counts from an operation's scheduled time.
type latencyHistograms struct {
	intervalStart     time.Time
	current, previous histogramsByTag
}

// histogramsByTag holds the latency histograms of one logging interval, keyed by a tag such as "counter" or "counter-read".
type histogramsByTag map[string]*hdrhistogram.Histogram

func newLatencyHistograms() *latencyHistograms {
	return &latencyHistograms{intervalStart: time.Now(), current: histogramsByTag{}, previous: histogramsByTag{}}
}

func histogramTag(op *workload.Op) string {
	name := op.Class.String()
	if op.BatchLines != nil {
		name = workload.Batch.String()
	}
	if op.Kind == workload.Read {
		return name + "-read"
	}
	return name
}

func (l *latencyHistograms) add(c *CompletedOp) {
	if measure.OutcomeOf(c.Op.Kind, c.Response.Status, c.Err) != measure.OK {
		return
	}
	name := histogramTag(&c.Op)
	h := l.current[name]
	if h == nil {
		h = hdrhistogram.New(minLatency, maxLatency, significantDigits)
		h.SetTag(name)
		l.current[name] = h
	}
	latency := min(max(c.CompletedAt.Sub(c.ScheduledAt).Nanoseconds(), minLatency), maxLatency)
	_ = h.RecordValue(latency) // cannot fail: the latency was clamped to the histogram's range
}

// rotate ends the current interval and returns its histograms. They are valid only until the next call, which reuses
// them.
func (l *latencyHistograms) rotate(now time.Time) histogramsByTag {
	for _, h := range l.current {
		h.SetStartTimeMs(l.intervalStart.UnixMilli())
		h.SetEndTimeMs(now.UnixMilli())
	}
	l.intervalStart = now
	l.current, l.previous = l.previous, l.current
	for _, h := range l.current {
		h.Reset()
	}
	return l.previous
}

// writeLatencyLogHeader writes the head of an HdrHistogram interval log.
func writeLatencyLogHeader(out io.Writer, h Header) error {
	log := hdrhistogram.NewHistogramLogWriter(out)
	for _, write := range []func() error{
		func() error {
			return log.OutputComment("[Latencies of Pangea in ns, by class, of seed " + fmt.Sprint(h.Seed) + "]")
		},
		log.OutputLogFormatVersion,
		func() error { return log.OutputStartTime(h.StartedAt.UnixMilli()) },
		log.OutputLegend,
	} {
		if err := write(); err != nil {
			return fmt.Errorf("write the latencies: %w", err)
		}
	}
	return nil
}

// write appends each non-empty histogram to out, as a line of an HdrHistogram interval log. Timestamps are absolute,
// and the maximum latency is in milliseconds.
func (i histogramsByTag) write(out io.Writer) error {
	log := hdrhistogram.NewHistogramLogWriter(out)
	for _, name := range slices.Sorted(maps.Keys(i)) {
		if i[name].TotalCount() == 0 {
			continue
		}
		if err := log.OutputIntervalHistogram(i[name]); err != nil {
			return fmt.Errorf("write the latencies: %w", err)
		}
	}
	return nil
}
