package api

import (
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/internal/metric"
)

type metrics struct {
	latency        *prometheus.HistogramVec
	requests       *prometheus.CounterVec
	errorResponses *prometheus.CounterVec
	digests        *digestCollector

	snapshotsSent, snapshotsAborted, snapshotsRefused prometheus.Counter // snapshot requests, by result
	snapshotBytes                                     prometheus.Counter
	snapshotsActive                                   prometheus.Gauge
}

func newMetrics(reg prometheus.Registerer) *metrics {
	snapshots := metric.CounterVec(reg, "pangea_snapshots_total",
		"Snapshots that peers asked for, by what became of them: sent, broken off, or refused.", "result")
	m := &metrics{
		latency: metric.HistogramVec(reg, "pangea_request_seconds",
			"Time to serve reads and writes, by class of data (or batch, read or index) and kind: read, write, or page for several records.",
			[]float64{
				.0005, .001, .002, .003, .004, .006, .008, .01, .015, .02, .03, .04, .06, .08,
				.1, .15, .2, .3, .5, 1, 2, 5,
			}, "class", "kind"),
		requests:         metric.CounterVec(reg, "pangea_requests_total", "Requests served, by route and class of status.", "route", "status"),
		snapshotsSent:    snapshots.WithLabelValues("sent"),
		snapshotsAborted: snapshots.WithLabelValues("broken"),
		snapshotsRefused: snapshots.WithLabelValues("refused"),
		snapshotBytes:    metric.Counter(reg, "pangea_snapshot_bytes_total", "Bytes of snapshots sent to peers."),
		snapshotsActive:  metric.Gauge(reg, "pangea_snapshots_in_flight", "Snapshots being sent."),
		errorResponses: metric.CounterVec(reg, "pangea_problems_total",
			"Error responses, by problem type. After status 503 nothing was written; after 504 the outcome is unknown.", "problem"),
		digests: newDigestCollector(),
	}
	if reg != nil {
		reg.MustRegister(m.digests)
	}
	for _, k := range []problemType{problemInternal, problemBusy, problemUnavailable, problemNotReady, problemNotCaughtUp, problemOwnerUnavailable, problemHandleReserved, problemEscrowUnavailable, problemIndexBuilding, problemUnknownOutcome, problemNotAcknowledged} {
		m.errorResponses.WithLabelValues(k.name)
	}
	return m
}

// responseCounters returns a route's response counters, one per status class from 1xx to 5xx.
func (m *metrics) responseCounters(route string) (by [5]prometheus.Counter) {
	for i := range by {
		by[i] = m.requests.WithLabelValues(route, strconv.Itoa(i+1)+"xx")
	}
	return by
}

// latencyHistogramFor returns the latency histogram for an operation, or nil if operations of that kind are not timed.
func (m *metrics) latencyHistogramFor(class string, t opKind) prometheus.Observer {
	switch t {
	case kindRead:
		return m.latency.WithLabelValues(class, "read")
	case kindList, kindReadWithBody:
		return m.latency.WithLabelValues(class, "page")
	case kindBatch, kindWrite, kindTextEdit:
		return m.latency.WithLabelValues(class, "write")
	}
	return nil
}
