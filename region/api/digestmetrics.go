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
