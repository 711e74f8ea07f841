package shipper

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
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
	f := promauto.With(reg)
	counter := func(name, help string) prometheus.Counter {
		return f.NewCounter(prometheus.CounterOpts{Name: "pangea_shipper_" + name, Help: help})
	}
	m := &metrics{
		entries:     counter("entries_total", "Entries published to the stream."),
		bytes:       counter("published_bytes_total", "Bytes of entries published to the stream."),
		outboxReads: counter("read_back_entries_total", "Entries that had to be read from the outbox; in steady state the writer hands them over."),
		errors:      counter("errors_total", "Times the outbox or the stream failed and the shipper started over from the stream's end."),
		nextSeq: f.NewGauge(prometheus.GaugeOpts{
			Name: "pangea_shipper_next_seq", Help: "Seq of the entry that the stream waits for.",
		}),
		rebuilds: f.NewCounterVec(prometheus.CounterOpts{
			Name: "pangea_shipper_rebuilds_total", Help: "Times the stream was made anew from the outbox, by cause.",
		}, []string{"cause"}),
	}
	for _, cause := range []string{causeAbsent, causeEmptied, causeRolledBack, causeDamaged, causeDiverged, causeStuck} {
		m.rebuilds.WithLabelValues(cause)
	}
	return m
}
