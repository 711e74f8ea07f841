package applier

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/metric"
)

type metrics struct {
	storedEntries, storedEvents, duplicates prometheus.Counter
	gaps, forks, undecodableEntries         prometheus.Counter
	sessionRestarts                         *prometheus.CounterVec
	entriesReadOverHTTP                     prometheus.Counter
	replicationStopped                      *prometheus.GaugeVec
	pendingEntries                          prometheus.Gauge
}

func newMetrics(reg prometheus.Registerer, peer string, link Peer) *metrics {
	reg = prometheus.WrapRegistererWith(prometheus.Labels{"peer": peer}, reg)
	m := &metrics{
		storedEntries:      metric.Counter(reg, "pangea_applier_entries_total", "Entries stored."),
		storedEvents:       metric.Counter(reg, "pangea_applier_events_total", "Events of the entries stored."),
		duplicates:         metric.Counter(reg, "pangea_applier_duplicates_total", "Entries dropped because they were stored already."),
		gaps:               metric.Counter(reg, "pangea_applier_gaps_total", "Times the stream left out entries."),
		forks:              metric.Counter(reg, "pangea_applier_forks_total", "Times the stream had an entry of another history."),
		undecodableEntries: metric.Counter(reg, "pangea_applier_undecodable_total", "Times the stream had an entry that cannot be read."),
		sessionRestarts: metric.CounterVec(reg, "pangea_applier_resets_total",
			"Times reading started over from the stored position, by cause.", "cause"),
		entriesReadOverHTTP: metric.Counter(reg, "pangea_applier_log_read_entries_total", "Entries read from the peer's /log, because its stream did not have them."),
		replicationStopped:  metric.GaugeVec(reg, "pangea_applier_stopped", "1 while the log has stopped and a person has to act.", "cause"),
		pendingEntries: metric.Gauge(reg, "pangea_applier_consumer_pending",
			"Entries in the peer's stream that are not acknowledged, as JetStream last reported."),
	}
	metric.GaugeFunc(reg, "pangea_applier_link_up", "1 while there is a connection to the peer's stream.",
		func() float64 { return metric.Bool(link.Connected()) })
	for _, c := range restartCauseByError {
		m.sessionRestarts.WithLabelValues(c.cause)
	}
	m.sessionRestarts.WithLabelValues(restartCauseOther)
	m.clearStoppedGauge()
	return m
}

// recordDelivery counts the entries and events of a stored batch, and resets the "replication stopped" gauges.
func (m *metrics) recordDelivery(b *entryBatch) {
	m.storedEntries.Add(float64(len(b.entries)))
	m.storedEvents.Add(float64(b.eventCount))
	m.clearStoppedGauge()
}

func (m *metrics) clearStoppedGauge() {
	m.replicationStopped.WithLabelValues(restartCauseLogForked).Set(0)
	m.replicationStopped.WithLabelValues(restartCauseUndecodableEntry).Set(0)
}

type relayMetrics struct {
	entries            *prometheus.CounterVec
	failures           *prometheus.CounterVec
	replicationStopped *prometheus.GaugeVec
}

func newRelayMetrics(reg prometheus.Registerer, peers []string) *relayMetrics {
	m := &relayMetrics{
		entries: metric.CounterVec(reg, "pangea_relay_entries_total",
			"Entries of logs that no stream brings, stored by the relay, by the region that they were read from.", "holder"),
		failures: metric.CounterVec(reg, "pangea_relay_failures_total", "Pages that the relay could not read, by cause.", "cause"),
		replicationStopped: metric.GaugeVec(reg, "pangea_relay_stopped",
			"1 while the relay has stopped reading a log and a person has to act.", "origin", "cause"),
	}
	for _, peer := range peers {
		m.entries.WithLabelValues(peer)
	}
	for _, cause := range []string{restartCauseLogGap, restartCauseLogForked, restartCauseUndecodableEntry, restartCauseWrongLog, restartCauseDeliveryFailed, restartCauseLogTrimmed, restartCauseLogReadFailed, restartCauseOther} {
		m.failures.WithLabelValues(cause)
	}
	return m
}

func (m *relayMetrics) setStoppedGauge(log crdt.Origin, cause string) {
	m.clearStoppedGauge(log)
	m.replicationStopped.WithLabelValues(log.String(), cause).Set(1)
}

func (m *relayMetrics) clearStoppedGauge(log crdt.Origin) {
	m.replicationStopped.DeletePartialMatch(prometheus.Labels{"origin": log.String()})
}
