package writer

import (
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/metric"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/state"
)

type metrics struct {
	localTx, mergeTx         txMetrics
	work                     [schedule.NumKinds]workMetrics
	duplicateEntries         prometheus.Counter
	futureTimestamps         prometheus.Counter
	stoppedLogs              *prometheus.GaugeVec
	diskFull                 prometheus.Gauge
	appliedEntries           *prometheus.CounterVec
	appliedEvents            *prometheus.CounterVec
	visibilityLag            *prometheus.HistogramVec
	discardedEventsByVerdict *prometheus.CounterVec
	lostRecords              *prometheus.CounterVec
	committedEvents          *prometheus.CounterVec
}

type txMetrics struct{ seconds, size prometheus.Observer }

type workMetrics struct {
	busySeconds  prometheus.Counter
	queueSeconds prometheus.Observer
	backlog      prometheus.Gauge
	refusals     prometheus.Counter
}

func newWorkMetrics(reg prometheus.Registerer) (work [schedule.NumKinds]workMetrics) {
	busy := metric.CounterVec(reg, "pangea_writer_busy_seconds_total", "Time that the writer has spent in transactions, by kind of work.", "kind")
	queued := metric.HistogramVec(reg, "pangea_writer_queue_seconds", "Wait for the first transaction, including the prefetch, by kind of work.",
		prometheus.ExponentialBuckets(0.0005, 2, 14), "kind")
	backlog := metric.GaugeVec(reg, "pangea_writer_backlog", "Estimated writes or rows that remain, by kind of work. Garbage counts once it can be collected.", "kind")
	refusals := metric.CounterVec(reg, "pangea_writer_overload_refusals_total", "Writes refused because too many were waiting, or after a wait of 3 s, by kind of work.", "kind")
	for kind := range schedule.NumKinds {
		name := kind.String()
		work[kind] = workMetrics{busy.WithLabelValues(name), queued.WithLabelValues(name), backlog.WithLabelValues(name), refusals.WithLabelValues(name)}
	}
	return work
}

func (m workMetrics) countRefusals(errs []error) {
	for _, err := range errs {
		if errors.Is(err, region.ErrOverloaded) {
			m.refusals.Inc()
		}
	}
}

func newMetrics(reg prometheus.Registerer) *metrics {
	seconds := metric.HistogramVec(reg, "pangea_writer_cycle_seconds",
		"Time of one transaction of the writer: read, merge and commit.",
		prometheus.ExponentialBuckets(0.0005, 2, 14), "kind")
	size := metric.HistogramVec(reg, "pangea_writer_cycle_size",
		"Writes in a group commit, or entries applied in a merge.",
		prometheus.ExponentialBuckets(1, 2, 12), "kind")
	m := &metrics{
		work:             newWorkMetrics(reg),
		localTx:          txMetrics{seconds.WithLabelValues("local"), size.WithLabelValues("local")},
		mergeTx:          txMetrics{seconds.WithLabelValues("merge"), size.WithLabelValues("merge")},
		duplicateEntries: metric.Counter(reg, "pangea_writer_duplicates_total", "Entries delivered again and dropped."),
		futureTimestamps: metric.Counter(reg, "pangea_writer_stamps_ahead_total",
			"Writes of other regions with a stamp more than a second ahead of this region's clock."),
		stoppedLogs: metric.GaugeVec(reg, "pangea_writer_stopped",
			"1 while an origin's log is stopped because an entry of it in the inbox cannot be read.", "origin"),
		diskFull:       metric.Gauge(reg, "pangea_writer_disk_full", "1 while the database's disk is full and writes are refused."),
		appliedEntries: metric.CounterVec(reg, "pangea_applied_entries_total", "Entries of other regions applied, by origin region.", "origin"),
		appliedEvents:  metric.CounterVec(reg, "pangea_applied_events_total", "Events of other regions applied, by origin region.", "origin"),
		visibilityLag: metric.HistogramVec(reg, "pangea_visibility_lag_seconds", "From the commit at the origin to the commit here, corrected for the clocks' difference, by origin region.",
			prometheus.ExponentialBuckets(0.02, 1.2, 46), // The buckets span 20 ms to 73 s, since a link takes at least 40 ms.
			"origin"),
		discardedEventsByVerdict: metric.CounterVec(reg, "pangea_verdicts_total",
			"Events of this region that are no longer stored, by class and verdict; concurrent and clock-skew are conflicts lost.", "class", "verdict"),
		lostRecords:     metric.CounterVec(reg, "pangea_lost_records_total", "Records that this region has listed at /conflicts because a peer expired them, by class.", "class"),
		committedEvents: metric.CounterVec(reg, "pangea_committed_events_total", "Events committed by clients of this region, by class.", "class"),
	}
	for _, c := range region.Classes() {
		m.committedEvents.WithLabelValues(c.String())
		m.lostRecords.WithLabelValues(c.String())
		for _, v := range crdt.Verdicts() {
			m.discardedEventsByVerdict.WithLabelValues(c.String(), v.String())
		}
	}
	return m
}

func (c txMetrics) observe(size int, took time.Duration) {
	c.seconds.Observe(took.Seconds())
	c.size.Observe(float64(size))
}

// countApplied updates the metrics for an applied entry of another region. offset is how far that region's clock is
// ahead of the local clock.
func (m *metrics) countApplied(e *region.Entry, now time.Time, offset time.Duration) {
	m.appliedEntries.WithLabelValues(e.Origin.Region).Inc()
	m.appliedEvents.WithLabelValues(e.Origin.Region).Add(float64(len(e.Events)))
	m.visibilityLag.WithLabelValues(e.Origin.Region).Observe(max(0, (now.Sub(e.CommittedAt) + offset).Seconds()))
	soon := crdt.StampAt(now.Add(time.Second))
	for i := range e.Events {
		if e.Events[i].Stamp > soon {
			m.futureTimestamps.Inc()
		}
	}
}

// countLedgerDelta adds a transaction's numbers of committed and discarded events to the Prometheus counters.
func (m *metrics) countLedgerDelta(a *state.LedgerDelta) {
	for _, class := range a.LostRecordClasses {
		m.lostRecords.WithLabelValues(class.String()).Inc()
	}
	for key, t := range a.EventCounts {
		class := key.Class.String()
		m.committedEvents.WithLabelValues(class).Add(float64(t.Committed))
		for _, v := range crdt.Verdicts() {
			if n := t.Count(v); n > 0 {
				m.discardedEventsByVerdict.WithLabelValues(class, v.String()).Add(float64(n))
			}
		}
	}
}
