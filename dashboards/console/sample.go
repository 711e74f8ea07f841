package console

import (
	"io"
	"math"
	"time"

	dto "github.com/prometheus/client_model/go"

	"github.com/pangea-db/pangea/internal/scrape"
)

// sample is a region's counters at one moment.
type sample struct {
	at            time.Time
	reads, writes scrape.Histogram // request latencies, excluding requests for unique names, which may wait for another region
	committed     float64          // the number of committed client writes
	failed        float64          // the number of 5xx responses
	lostWrites    float64          // the number of the region's own writes that lost a conflict
}

// The names of the Prometheus metrics that the console scrapes from each region.
const (
	requestSeconds  = "pangea_request_seconds"
	requestsTotal   = "pangea_requests_total"
	committedEvents = "pangea_committed_events_total"
	verdictsTotal   = "pangea_verdicts_total"
)

// samplePath requests only the metrics that a sample needs.
const samplePath = "/metrics?name[]=" + requestSeconds + "&name[]=" + requestsTotal + "&name[]=" + committedEvents + "&name[]=" + verdictsTotal

// parseMetricsSample parses the output of a region's /metrics, and stamps the sample with the given time.
func readSample(at time.Time, text io.Reader) (sample, error) {
	metrics, err := scrape.Read(text)
	if err != nil {
		return sample{}, err
	}
	s := sample{at: at}
	for _, m := range metrics[requestSeconds].GetMetric() {
		switch kind := scrape.Label(m, "kind"); {
		case scrape.Label(m, "class") == "handle":
		case kind == "read":
			s.reads.Add(m.GetHistogram())
		case kind == "write":
			s.writes.Add(m.GetHistogram())
		}
	}
	s.committed = metrics.Sum(committedEvents, nil)
	s.failed = metrics.Sum(requestsTotal, func(m *dto.Metric) bool { return scrape.Label(m, "status") == "5xx" })
	s.lostWrites = metrics.Sum(verdictsTotal, func(m *dto.Metric) bool {
		v := scrape.Label(m, "verdict")
		return v == "concurrent" || v == "clock-skew"
	})
	return s, nil
}

// sampleWindow holds the samples of the last Config.Window, oldest first.
type sampleWindow []sample

// add appends a sample and drops those older than window. After a restart of the region or a gap in sampling, it drops
// all earlier samples.
func (s *sampleWindow) add(now sample, window time.Duration) {
	if n := len(*s); n > 0 {
		last := (*s)[n-1]
		if last.committed > now.committed || now.at.Sub(last.at) > window {
			*s = nil
		}
	}
	*s = append(*s, now)
	for len(*s) > 2 && now.at.Sub((*s)[1].at) >= window {
		*s = (*s)[1:]
	}
}

// fillTrafficStats sets the region's request rates and latency quantiles from the difference between the first and the
// last sample.
func (s sampleWindow) setTraffic(r *Region) {
	if len(s) < 2 {
		return
	}
	first, last := s[0], s[len(s)-1]
	elapsed := last.at.Sub(first.at).Seconds()
	rate := func(a, b float64) *float64 { return new(math.Max(0, b-a) / elapsed) }
	reads, writes := last.reads.Since(first.reads), last.writes.Since(first.writes)
	r.Reads = Traffic{Rate: rate(0, float64(reads.Count())), P50: nilIfNaN(reads.Quantile(.5)), P99: nilIfNaN(reads.Quantile(.99))}
	r.Writes = Traffic{Rate: rate(first.committed, last.committed), P50: nilIfNaN(writes.Quantile(.5)), P99: nilIfNaN(writes.Quantile(.99))}
	r.Failed, r.Conflicts = rate(first.failed, last.failed), rate(first.lostWrites, last.lostWrites)
}

// nilIfNaN returns a pointer to v, or nil for NaN, which JSON cannot represent.
func nilIfNaN(v float64) *float64 {
	if math.IsNaN(v) {
		return nil
	}
	return &v
}
