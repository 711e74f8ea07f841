package router

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/pangea-db/pangea/internal/metric"
)

// Reasons for moving all clients to another region. They are the values of the metric label "kind".
const (
	rerouteFailover       = "failover"   // the current region was lost
	rerouteFailback       = "failback"   // a nearer region is ready again
	rerouteAborted        = "called_off" // the newly chosen region did not catch up in time with what clients had already read
	rerouteForDrain       = "drain"      // the current region was drained
	rerouteFromStale      = "stale"      // the current region cannot merge its peers' writes
	rerouteToCloserRegion = "closer"     // health checks show that another region responds faster
	rerouteAfterOutage    = "regained"   // a region became ready after a period in which none was
	rerouteAtStartup      = "start"      // the first choice of a region after startup
)

// rerouteReason returns why clients are switched between the regions with the given indexes.
func rerouteReason(from, to int, previous candidateRegion) string {
	switch {
	case !previous.ready:
		return rerouteFailover
	case previous.avoidedForLag:
		return rerouteAborted
	case previous.drained:
		return rerouteForDrain
	case previous.stale:
		return rerouteFromStale
	case to < from:
		return rerouteFailback
	}
	return rerouteToCloserRegion
}

const numStatusClasses = 6 // HTTP status classes 1xx to 5xx, plus one for disconnected clients

// metrics holds the router's metrics in slices by region index where possible, so that requests need no label lookups.
type metrics struct {
	requests            [][numStatusClasses]prometheus.Counter // by region and status class; the last row counts the router's own responses
	retries             [len(outcomeNames)]prometheus.Counter
	latency             prometheus.Histogram
	checkDuration       []prometheus.Observer
	outageDetectionTime prometheus.Histogram
	rerouteTime         prometheus.Histogram
	recoveryTime        prometheus.Histogram
	openFeeds           prometheus.Gauge
	reroutesByReason    map[string]prometheus.Counter
}

func newMetrics(reg prometheus.Registerer, regions []*region) *metrics {
	histogram := func(name string, from float64, help string) prometheus.Histogram {
		return promauto.With(reg).NewHistogram(prometheus.HistogramOpts{Name: name, Help: help, Buckets: prometheus.ExponentialBuckets(from, 2, 16)})
	}
	m := &metrics{
		latency: histogram("pangea_router_request_duration_seconds", 0.0005,
			"Time from the end of a request to the end of its response, including retries."),
		outageDetectionTime: histogram("pangea_router_detection_seconds", 0.001,
			"Time from a region's last successful response to the moment the router stopped sending to it."),
		rerouteTime: histogram("pangea_router_reroute_seconds", 0.001,
			"Time from the moment the router stopped sending to its current region to the first response from another region. It includes waiting for a client."),
		recoveryTime: histogram("pangea_router_return_seconds", 0.001,
			"Time from a lost region's first passed health check until it counted as ready: the cost of hysteresis."),
		openFeeds:        metric.Gauge(reg, "pangea_router_watchers", "Clients that are connected to GET /changes."),
		reroutesByReason: map[string]prometheus.Counter{},
	}
	moves := metric.CounterVec(reg, "pangea_router_moves_total", "Moves of all clients to another region, or to none.", "kind")
	for _, kind := range []string{rerouteFailover, rerouteFailback, rerouteAborted, rerouteForDrain, rerouteFromStale, rerouteToCloserRegion, rerouteAfterOutage, rerouteAtStartup} {
		m.reroutesByReason[kind] = moves.WithLabelValues(kind)
	}
	repeats := metric.CounterVec(reg, "pangea_router_repeats_total", "Requests sent to another region, by how the attempt before ended.", "reason")
	for o := outcomeNotSent; o <= outcomeConnBroken; o++ {
		m.retries[o] = repeats.WithLabelValues(o.String())
	}
	m.registerPerRegion(reg, regions)
	return m
}

func (m *metrics) registerPerRegion(reg prometheus.Registerer, regions []*region) {
	checks := metric.HistogramVec(reg, "pangea_router_check_duration_seconds", "Duration of a region's health checks, including failed ones.",
		prometheus.ExponentialBuckets(0.0005, 2, 12), "target")
	requests := metric.CounterVec(reg, "pangea_router_requests_total", "Responses, by serving region and status class.", "target", "status")
	countersFor := func(name string) (row [numStatusClasses]prometheus.Counter) {
		for class, status := range []string{"gone", "1xx", "2xx", "3xx", "4xx", "5xx"} {
			row[class] = requests.WithLabelValues(name, status)
		}
		return row
	}
	for _, r := range regions {
		m.checkDuration = append(m.checkDuration, checks.WithLabelValues(r.name))
		m.requests = append(m.requests, countersFor(r.name))
	}
	m.requests = append(m.requests, countersFor("none"))
}

// registerGauges registers the gauges of each region. The durations of the last outage are gauges too, because a
// histogram of a few outages does not show exact values.
func (w *regionTable) registerGauges(factory promauto.Factory) {
	for _, r := range w.regions {
		gauge := func(name, help string, labels prometheus.Labels, value func() float64) {
			labels["target"] = r.name
			factory.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help, ConstLabels: labels}, func() float64 {
				w.mu.Lock()
				defer w.mu.Unlock()
				return value()
			})
		}
		gauge("pangea_router_region_ready", "1 while requests may be sent to the region.",
			prometheus.Labels{}, func() float64 { return metric.Bool(r.ready) })
		gauge("pangea_router_region_drained", "1 while the region is drained: others take its clients.",
			prometheus.Labels{}, func() float64 { return metric.Bool(w.drainedRegions[r.name]) })
		for part, took := range map[string]*float64{
			"detection": &r.outage.DetectionSeconds, "reroute": &r.outage.RerouteSeconds, "return": &r.outage.RecoverySeconds,
		} {
			gauge("pangea_router_last_outage_seconds", "A part of the last outage of a region; 0 if it has not happened, or not yet.",
				prometheus.Labels{"part": part}, func() float64 { return *took })
		}
	}
}

// observeResponse counts a response of the region at index target, or of the router itself if target is -1. Status 0
// means that the client disconnected first.
func (m *metrics) observeResponse(regionIndex, status int, took time.Duration) {
	if regionIndex < 0 {
		regionIndex = len(m.requests) - 1
	}
	m.requests[regionIndex][min(status/100, numStatusClasses-1)].Inc()
	m.latency.Observe(took.Seconds())
}
