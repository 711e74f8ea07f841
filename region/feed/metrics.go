package feed

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

type metrics struct {
	watchers    prometheus.Gauge
	changesSent prometheus.Counter
	ended       *prometheus.CounterVec
}

func newMetrics(reg prometheus.Registerer) *metrics {
	with := promauto.With(reg)
	m := &metrics{
		watchers: with.NewGauge(prometheus.GaugeOpts{
			Name: "pangea_feed_watchers",
			Help: "Clients that are connected to GET /changes.",
		}),
		changesSent: with.NewCounter(prometheus.CounterOpts{
			Name: "pangea_feed_changes_total",
			Help: "Changes sent to watchers.",
		}),
		ended: with.NewCounterVec(prometheus.CounterOpts{
			Name: "pangea_feed_ended_total",
			Help: "Feeds that have ended, by reason: the client has left, was too slow, positions have skipped entries, a log could not be read, or the region has refused to go on.",
		}, []string{"reason"}),
	}
	for _, why := range []endReason{endDisconnected, endTooSlow, endEntriesSkipped, endLogUnreadable, endRefused} {
		m.ended.WithLabelValues(string(why))
	}
	return m
}
