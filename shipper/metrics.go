package shipper

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/internal/metric"
)

type metrics struct {
	publishedEntries, publishedBytes, outboxReads, errors prometheus.Counter

	nextSeq  prometheus.Gauge
	rebuilds *prometheus.CounterVec
}

// Causes of a stream rebuild. The values are metric labels.
const (
	rebuildCauseStreamMissing    = "absent"       // there is no stream
	rebuildCauseStreamEmptied    = "emptied"      // the stream is empty, but should hold entries
	rebuildCauseStreamRolledBack = "rolled_back"  // the stream ends before an entry that a peer has read
	rebuildCauseStreamDamaged    = "damaged"      // entries are missing or unreadable
	rebuildCauseStreamDiverged   = "contradicted" // the stream differs from the outbox
	rebuildCauseStreamStuck      = "stuck"        // the stream accepts no entries
)

func newMetrics(reg prometheus.Registerer) *metrics {
	m := &metrics{
		publishedEntries: metric.Counter(reg, "pangea_shipper_entries_total", "Entries published to the stream."),
		publishedBytes:   metric.Counter(reg, "pangea_shipper_published_bytes_total", "Bytes of entries published to the stream."),
		outboxReads:      metric.Counter(reg, "pangea_shipper_read_back_entries_total", "Entries that had to be read from the outbox; in steady state the writer hands them over."),
		errors:           metric.Counter(reg, "pangea_shipper_errors_total", "Times the outbox or the stream failed and the shipper started over from the stream's end."),
		nextSeq:          metric.Gauge(reg, "pangea_shipper_next_seq", "Seq of the entry that the stream waits for."),
		rebuilds: metric.CounterVec(reg, "pangea_shipper_rebuilds_total",
			"Times the stream was made anew from the outbox, by cause.", "cause"),
	}
	for _, cause := range []string{rebuildCauseStreamMissing, rebuildCauseStreamEmptied, rebuildCauseStreamRolledBack, rebuildCauseStreamDamaged, rebuildCauseStreamDiverged, rebuildCauseStreamStuck} {
		m.rebuilds.WithLabelValues(cause)
	}
	return m
}
