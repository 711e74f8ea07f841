package shipper

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/internal/metric"
)

type metrics struct {
	entries, bytes, outboxReads, errors prometheus.Counter

	nextSeq  prometheus.Gauge
	rebuilds *prometheus.CounterVec
}

// Causes of a stream rebuild. The values are metric labels.
const (
	causeAbsent     = "absent"       // there is no stream
	causeEmptied    = "emptied"      // the stream is empty, but should hold entries
	causeRolledBack = "rolled_back"  // the stream ends before an entry that a peer has read
	causeDamaged    = "damaged"      // entries are missing or unreadable
	causeDiverged   = "contradicted" // the stream differs from the outbox
	causeStuck      = "stuck"        // the stream accepts no entries
)

func newMetrics(reg prometheus.Registerer) *metrics {
	m := &metrics{
		entries:     metric.Counter(reg, "pangea_shipper_entries_total", "Entries published to the stream."),
		bytes:       metric.Counter(reg, "pangea_shipper_published_bytes_total", "Bytes of entries published to the stream."),
		outboxReads: metric.Counter(reg, "pangea_shipper_read_back_entries_total", "Entries that had to be read from the outbox; in steady state the writer hands them over."),
		errors:      metric.Counter(reg, "pangea_shipper_errors_total", "Times the outbox or the stream failed and the shipper started over from the stream's end."),
		nextSeq:     metric.Gauge(reg, "pangea_shipper_next_seq", "Seq of the entry that the stream waits for."),
		rebuilds: metric.CounterVec(reg, "pangea_shipper_rebuilds_total",
			"Times the stream was made anew from the outbox, by cause.", "cause"),
	}
	for _, cause := range []string{causeAbsent, causeEmptied, causeRolledBack, causeDamaged, causeDiverged, causeStuck} {
		m.rebuilds.WithLabelValues(cause)
	}
	return m
}
