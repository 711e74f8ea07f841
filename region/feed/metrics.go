package feed

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/internal/metric"
)

type metrics struct {
	watchers    prometheus.Gauge
	changesSent prometheus.Counter
	feedsEnded  *prometheus.CounterVec
}

func newMetrics(reg prometheus.Registerer) *metrics {
	m := &metrics{
		watchers:    metric.Gauge(reg, "pangea_feed_watchers", "Clients that are connected to GET /changes."),
		changesSent: metric.Counter(reg, "pangea_feed_changes_total", "Changes sent to watchers."),
		feedsEnded: metric.CounterVec(reg, "pangea_feed_ended_total",
			"Feeds that have ended, by reason: the client has left, was too slow, positions have skipped entries, a log could not be read, or the region has refused to go on.", "reason"),
	}
	for _, why := range []endReason{endDisconnected, endTooSlow, endEntriesSkipped, endLogUnreadable, endAccessRevoked} {
		m.feedsEnded.WithLabelValues(string(why))
	}
	return m
}
