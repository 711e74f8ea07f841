package router

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// The kinds of a move of all clients.
const (
	failover  = "failover"   // the region was lost
	failback  = "failback"   // a nearer one is ready again
	calledOff = "called_off" // the nearer one was not caught up after all
	drain     = "drain"      // it was drained
	closer    = "closer"     // another one answers faster, by the checks
	regained  = "regained"   // for a while no region was ready
	start     = "start"      // the first choice
)

// moveKind names a move from a region that was as seen.
func moveKind(from, to int, was view) string {
	switch {
	case !was.ready:
		return failover
	case was.held:
		return calledOff
	case was.drained:
		return drain
	case to < from:
		return failback
	}
	return closer
}

const statusClasses = 6 // 0 is a client that went away

// metrics are indexed by region where they can be, so that requests look nothing up.
type metrics struct {
	requests  [][statusClasses]prometheus.Counter // the last row is the router itself
	repeats   [len(outcomeNames)]prometheus.Counter
	latency   prometheus.Histogram
	checks    []prometheus.Observer
	detection prometheus.Histogram
	reroute   prometheus.Histogram
	comeback  prometheus.Histogram
	watchers  prometheus.Gauge
	moves     map[string]prometheus.Counter
}

func newMetrics(reg prometheus.Registerer, regions []*region) *metrics {
	factory := promauto.With(reg)
	histogram := func(name string, from float64, help string) prometheus.Histogram {
		return factory.NewHistogram(prometheus.HistogramOpts{Name: name, Help: help, Buckets: prometheus.ExponentialBuckets(from, 2, 16)})
	}
	m := &metrics{
		latency: histogram("pangea_router_request_duration_seconds", 0.0005,
			"Time from the end of a request to the end of its answer, with all repeats."),
		detection: histogram("pangea_router_detection_seconds", 0.001,
			"Time from a region's last good answer to the moment the router stopped sending to it."),
		reroute: histogram("pangea_router_reroute_seconds", 0.001,
			"Time from the moment the router stopped sending to the region of its clients to the first of them that another region answered. It includes waiting for a client."),
		comeback: histogram("pangea_router_return_seconds", 0.001,
			"Time from a lost region's first good check to the one that brought it back: what hysteresis costs."),
		watchers: factory.NewGauge(prometheus.GaugeOpts{Name: "pangea_router_watchers", Help: "Clients that are connected to GET /changes."}),
		moves:    map[string]prometheus.Counter{},
	}
	moves := factory.NewCounterVec(prometheus.CounterOpts{
		Name: "pangea_router_moves_total", Help: "Moves of all clients to another region, or to none.",
	}, []string{"kind"})
	for _, kind := range []string{failover, failback, calledOff, drain, closer, regained, start} {
		m.moves[kind] = moves.WithLabelValues(kind)
	}
	repeats := factory.NewCounterVec(prometheus.CounterOpts{
		Name: "pangea_router_repeats_total", Help: "Requests sent to another region, by how the attempt before ended.",
	}, []string{"reason"})
	for o := refused; o <= broken; o++ {
		m.repeats[o] = repeats.WithLabelValues(o.String())
	}
	m.perRegion(factory, regions)
	return m
}

func (m *metrics) perRegion(factory promauto.Factory, regions []*region) {
	target := []string{"target"}
	checks := factory.NewHistogramVec(prometheus.HistogramOpts{
		Name: "pangea_router_check_duration_seconds", Help: "Time until a check of a region was answered or given up.",
		Buckets: prometheus.ExponentialBuckets(0.0005, 2, 12),
	}, target)
	requests := factory.NewCounterVec(prometheus.CounterOpts{
		Name: "pangea_router_requests_total", Help: "Answers, by the region that gave them and their status.",
	}, []string{"target", "status"})
	answeredBy := func(name string) (row [statusClasses]prometheus.Counter) {
		for class, status := range []string{"gone", "1xx", "2xx", "3xx", "4xx", "5xx"} {
			row[class] = requests.WithLabelValues(name, status)
		}
		return row
	}
	for _, r := range regions {
		m.checks = append(m.checks, checks.WithLabelValues(r.name))
		m.requests = append(m.requests, answeredBy(r.name))
	}
	m.requests = append(m.requests, answeredBy("none"))
}

// export shows what is known of each region. Of its last outage these are gauges, as a histogram
// of few outages has no maximum.
func (w *world) export(factory promauto.Factory) {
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
			prometheus.Labels{}, func() float64 { return number(r.ready) })
		gauge("pangea_router_region_drained", "1 while the region is drained: others take its clients.",
			prometheus.Labels{}, func() float64 { return number(w.drained[r.name]) })
		for part, took := range map[string]*float64{
			"detection": &r.outage.Detection, "reroute": &r.outage.Reroute, "return": &r.outage.Return,
		} {
			gauge("pangea_router_last_outage_seconds", "A part of the last outage of a region; 0 if it has not happened, or not yet.",
				prometheus.Labels{"part": part}, func() float64 { return *took })
		}
	}
}

func number(on bool) float64 {
	if on {
		return 1
	}
	return 0
}

// served counts an answer of the region target, or of the router itself if -1.
// Status 0 is a client that did not wait for it.
func (m *metrics) served(target, status int, took time.Duration) {
	if target < 0 {
		target = len(m.requests) - 1
	}
	m.requests[target][min(status/100, statusClasses-1)].Inc()
	m.latency.Observe(took.Seconds())
}
