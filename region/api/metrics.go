package api

import (
	"hash/fnv"
	"strconv"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/metric"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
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
func (m *metrics) latencyHistogramFor(class string, t contract.Kind) prometheus.Observer {
	switch t {
	case contract.Read:
		return m.latency.WithLabelValues(class, "read")
	case contract.List, contract.ReadWithBody:
		return m.latency.WithLabelValues(class, "page")
	case contract.Batch, contract.Write:
		return m.latency.WithLabelValues(class, "write")
	}
	return nil
}

// digestCollector exports the most recently requested digest as metrics, so that monitoring can compare regions (I7). A
// scrape never computes a digest, because that reads every row.
type digestCollector struct {
	lastDigest             atomic.Pointer[region.Digest]
	vectorDesc, digestDesc *prometheus.Desc
}

func newDigestCollector() *digestCollector {
	return &digestCollector{
		vectorDesc: prometheus.NewDesc("pangea_digest_vector",
			"A 52-bit hash of the version vector of the last digest. Regions with equal values must have equal digests.", nil, nil),
		digestDesc: prometheus.NewDesc("pangea_digest",
			"The first 52 bits of the digest of a class, as of the last request for the digest of all classes.", []string{"class"}, nil),
	}
}

// Describe implements prometheus.Collector.
func (c *digestCollector) Describe(ch chan<- *prometheus.Desc) {
	ch <- c.vectorDesc
	ch <- c.digestDesc
}

// Collect implements prometheus.Collector. All values come from the same digest.
func (c *digestCollector) Collect(ch chan<- prometheus.Metric) {
	d := c.lastDigest.Load()
	if d == nil {
		return
	}
	ch <- prometheus.MustNewConstMetric(c.vectorDesc, prometheus.GaugeValue, hash52Bits(d.Vector))
	for class, of := range d.Classes {
		ch <- prometheus.MustNewConstMetric(c.digestDesc, prometheus.GaugeValue, leading52Bits(of.Digest), class)
	}
}

// hash52Bits returns a 52-bit hash of the canonical form of a version vector.
func hash52Bits(vector string) float64 {
	if v, err := crdt.ParseVector(vector); err == nil { // Unparsable text is hashed as it is.
		vector = v.Canonical()
	}
	h := fnv.New64a()
	h.Write([]byte(vector))
	return float64(h.Sum64() >> 12)
}

// leading52Bits returns the first 52 bits of digest, which a float64 represents exactly.
func leading52Bits(digest string) float64 {
	const digits = 52 / 4
	n, _ := strconv.ParseUint(digest[:min(digits, len(digest))], 16, 64) // cannot fail, because digests are hexadecimal
	return float64(n)
}
