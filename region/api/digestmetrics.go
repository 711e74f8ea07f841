package api

import (
	"hash/fnv"
	"strconv"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// digestCollector exports the most recently requested digest as metrics, so that monitoring can compare regions (I7). A
// scrape never computes a digest, because that reads every row.
type digestCollector struct {
	last           atomic.Pointer[region.Digest]
	vector, digest *prometheus.Desc
}

func newDigestCollector() *digestCollector {
	return &digestCollector{
		vector: prometheus.NewDesc("pangea_digest_vector",
			"A 52-bit hash of the version vector of the last digest. Regions with equal values must have equal digests.", nil, nil),
		digest: prometheus.NewDesc("pangea_digest",
			"The first 52 bits of the digest of a class, as of the last request for the digest of all classes.", []string{"class"}, nil),
	}
}

// Describe implements prometheus.Collector.
func (c *digestCollector) Describe(ch chan<- *prometheus.Desc) {
	ch <- c.vector
	ch <- c.digest
}

// Collect implements prometheus.Collector. All values come from the same digest.
func (c *digestCollector) Collect(ch chan<- prometheus.Metric) {
	d := c.last.Load()
	if d == nil {
		return
	}
	ch <- prometheus.MustNewConstMetric(c.vector, prometheus.GaugeValue, hash52(d.Vector))
	for class, of := range d.Classes {
		ch <- prometheus.MustNewConstMetric(c.digest, prometheus.GaugeValue, leading52(of.Digest), class)
	}
}

// hash52 returns a 52-bit hash of the canonical form of a version vector.
func hash52(vector string) float64 {
	if v, err := crdt.ParseVector(vector); err == nil { // Unparsable text is hashed as it is.
		vector = v.Canonical()
	}
	h := fnv.New64a()
	h.Write([]byte(vector))
	return float64(h.Sum64() >> 12)
}

// leading52 returns the first 52 bits of digest, which a float64 represents exactly.
func leading52(digest string) float64 {
	const digits = 52 / 4
	n, _ := strconv.ParseUint(digest[:min(digits, len(digest))], 16, 64) // cannot fail, because digests are hexadecimal
	return float64(n)
}
