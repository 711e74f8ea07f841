package console

import (
	"io"
	"math"
	"strings"
	"time"

	dto "github.com/prometheus/client_model/go"

	"github.com/pangea-db/pangea/internal/scrape"
)

// metricsSample is a region's counters at one moment.
type metricsSample struct {
	at                        time.Time
	readLatency, writeLatency scrape.Histogram // excludes requests for handles (unique names), whose latency may include a cross-region call
	committedWrites           float64          // the number of committed client writes
	failedRequests            float64          // the number of 5xx responses
	lostWrites                float64          // the number of the region's own writes that lost a conflict
	cacheHits, cacheMisses    float64
	dataIsCold                bool
}

// The names of the Prometheus metrics that the console scrapes from each region.
const (
	requestSecondsMetric   = "pangea_request_seconds"
	requestsTotalMetric    = "pangea_requests_total"
	committedEventsMetric  = "pangea_committed_events_total"
	conflictVerdictsMetric = "pangea_verdicts_total"
	lostRecordsMetric      = "pangea_lost_records_total"
	cacheHitsMetric        = "pangea_cache_hits_total"
	cacheMissesMetric      = "pangea_cache_misses_total"
	dataColdMetric         = "pangea_data_cold"
)

// metricsScrapePath requests only the metrics that a sample needs.
var metricsScrapePath = "/metrics?name[]=" + strings.Join([]string{
	requestSecondsMetric, requestsTotalMetric, committedEventsMetric, conflictVerdictsMetric, lostRecordsMetric,
	cacheHitsMetric, cacheMissesMetric, dataColdMetric,
}, "&name[]=")

// parseMetricsSample parses the output of a region's /metrics, and stamps the sample with the given time.
func parseMetricsSample(at time.Time, text io.Reader) (metricsSample, error) {
	metrics, err := scrape.Read(text)
	if err != nil {
		return metricsSample{}, err
	}
	s := metricsSample{at: at}
	for _, m := range metrics[requestSecondsMetric].GetMetric() {
		switch kind := scrape.Label(m, "kind"); {
		case scrape.Label(m, "class") == "handle":
		case kind == "read":
			s.readLatency.Add(m.GetHistogram())
		case kind == "write":
			s.writeLatency.Add(m.GetHistogram())
		}
	}
	s.committedWrites = metrics.Sum(committedEventsMetric, nil)
	s.failedRequests = metrics.Sum(requestsTotalMetric, func(m *dto.Metric) bool { return scrape.Label(m, "status") == "5xx" })
	s.lostWrites = metrics.Sum(lostRecordsMetric, nil) + metrics.Sum(conflictVerdictsMetric, func(m *dto.Metric) bool {
		v := scrape.Label(m, "verdict")
		return v == "concurrent" || v == "clock-skew"
	})
	s.cacheHits, s.cacheMisses = metrics.Sum(cacheHitsMetric, nil), metrics.Sum(cacheMissesMetric, nil)
	for _, m := range metrics[dataColdMetric].GetMetric() {
		s.dataIsCold = m.GetGauge().GetValue() > 0
	}
	return s, nil
}

// metricsSampleWindow holds the samples of the last Config.MetricsWindow, oldest first.
type metricsSampleWindow []metricsSample

// add appends a sample and drops those older than window. After a restart of the region or a gap in sampling, it drops
// all earlier samples.
func (s *metricsSampleWindow) add(now metricsSample, window time.Duration) {
	if n := len(*s); n > 0 {
		last := (*s)[n-1]
		if last.committedWrites > now.committedWrites || now.at.Sub(last.at) > window {
			*s = nil
		}
	}
	*s = append(*s, now)
	for len(*s) > 2 && now.at.Sub((*s)[1].at) >= window {
		*s = (*s)[1:]
	}
}

// fillTrafficStats sets the region's request rates, latency quantiles and cache figures from the first and the last
// sample.
func (s metricsSampleWindow) fillTrafficStats(r *Region) {
	if len(s) < 2 {
		return
	}
	first, last := s[0], s[len(s)-1]
	elapsed := last.at.Sub(first.at).Seconds()
	rate := func(a, b float64) *float64 { return new(math.Max(0, b-a) / elapsed) }
	reads, writes := last.readLatency.Since(first.readLatency), last.writeLatency.Since(first.writeLatency)
	r.Reads = TrafficStats{Rate: rate(0, float64(reads.Count())), P50: nilIfNaN(reads.Quantile(.5)), P99: nilIfNaN(reads.Quantile(.99))}
	r.Writes = TrafficStats{Rate: rate(first.committedWrites, last.committedWrites), P50: nilIfNaN(writes.Quantile(.5)), P99: nilIfNaN(writes.Quantile(.99))}
	r.FailuresPerSecond, r.ConflictsPerSecond = rate(first.failedRequests, last.failedRequests), rate(first.lostWrites, last.lostWrites)
	r.CacheHitRate, r.DataIsCold = cacheHitRate(first, last), last.dataIsCold
}

// cacheHitRate returns the share of hits between two samples, or nil if there was no lookup or a counter was reset.
func cacheHitRate(first, last metricsSample) *float64 {
	hits, misses := last.cacheHits-first.cacheHits, last.cacheMisses-first.cacheMisses
	if hits < 0 || misses < 0 {
		return nil
	}
	return nilIfNaN(hits / (hits + misses))
}

// nilIfNaN returns a pointer to v, or nil for NaN, which JSON cannot represent.
func nilIfNaN(v float64) *float64 {
	if math.IsNaN(v) {
		return nil
	}
	return &v
}
