package scrape

import (
	"math"
	"slices"

	dto "github.com/prometheus/client_model/go"
)

// Histogram is the sum of histograms with the same buckets, counted since their process
// started. Its zero value is empty.
type Histogram struct {
	bounds []float64 // the upper bucket bounds, ascending; the last is +Inf
	counts []uint64  // the cumulative count of each bucket
	sum    float64
}

// Add adds the observations of a scraped Prometheus histogram.
func (h *Histogram) Add(d *dto.Histogram) {
	buckets := d.GetBucket()
	if n := len(buckets); n == 0 || !math.IsInf(buckets[n-1].GetUpperBound(), 1) {
		infinite, all := math.Inf(1), d.GetSampleCount()
		buckets = append(slices.Clone(buckets), &dto.Bucket{UpperBound: &infinite, CumulativeCount: &all})
	}
	if h.bounds == nil {
		h.bounds, h.counts = make([]float64, len(buckets)), make([]uint64, len(buckets))
	}
	for i, b := range buckets[:min(len(buckets), len(h.bounds))] {
		h.bounds[i] = b.GetUpperBound()
		h.counts[i] += b.GetCumulativeCount()
	}
	h.sum += d.GetSampleSum()
}

// Count returns the number of observations.
func (h Histogram) Count() uint64 {
	if len(h.counts) == 0 {
		return 0
	}
	return h.counts[len(h.counts)-1]
}

// Mean returns the exact mean of the observations, or NaN if there are none.
func (h Histogram) Mean() float64 { return h.sum / float64(h.Count()) }

// Since returns the observations that were added after an earlier scrape. If the process has restarted in between, it
// returns all current observations.
func (h Histogram) Since(earlier Histogram) Histogram {
	if len(earlier.counts) != len(h.counts) || earlier.Count() > h.Count() {
		return h
	}
	diff := Histogram{bounds: h.bounds, counts: slices.Clone(h.counts), sum: h.sum - earlier.sum}
	for i, n := range earlier.counts {
		diff.counts[i] -= min(n, diff.counts[i])
	}
	return diff
}

// Quantile estimates the q-quantile by linear interpolation within a bucket, as Prometheus's histogram_quantile does.
// The result is at most the last finite bound, and NaN if h is empty.
func (h Histogram) Quantile(q float64) float64 {
	if h.Count() == 0 {
		return math.NaN()
	}
	rank := q * float64(h.Count())
	i := slices.IndexFunc(h.counts, func(n uint64) bool { return float64(n) >= rank })
	low, below := 0.0, uint64(0)
	if i > 0 {
		low, below = h.bounds[i-1], h.counts[i-1]
	}
	if math.IsInf(h.bounds[i], 1) {
		return low
	}
	within := (rank - float64(below)) / float64(h.counts[i]-below)
	return low + within*(h.bounds[i]-low)
}
