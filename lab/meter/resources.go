package meter

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	processors "github.com/shirou/gopsutil/v4/cpu"

	"github.com/pangea-db/pangea/internal/scrape"
	"github.com/pangea-db/pangea/lab/trend"
)

// Resources holds the figures of a time window that tell the causes of rising lag or memory apart. A size is the
// median within the window. Sizes and the WAL are those of the region with the highest value.
type Resources struct {
	LiveHeapBytes     float64 `json:"live_heap_bytes"` // what survived the last garbage collection, or the whole heap before the first
	CacheBytes        float64 `json:"cache_bytes"`
	StreamBytes       float64 `json:"stream_bytes"`
	DatabaseBytes     float64 `json:"database_bytes"`
	WALBytesPerSecond float64 `json:"wal_bytes_per_second"` // full-page writes raise it when a checkpoint begins

	ReferenceWork time.Duration `json:"reference_work_ns"` // median time of a fixed computation on this machine
	IdleCores     float64       `json:"idle_cores"`        // processors without work, even if a process waits for the disk
	IOWaitCores   float64       `json:"iowait_cores"`      // the part of IdleCores with a process that waits for the disk
	StolenCores   float64       `json:"stolen_cores"`      // processors that the hypervisor gave to other guests
}

// CPUPerEvent returns the CPU time of all processes whose names have the prefix, divided by the committed events.
func (r *Report) CPUPerEvent(prefix string) (cpu time.Duration) {
	for _, p := range r.Processes {
		if strings.HasPrefix(p.Name, prefix) {
			cpu += p.CPU
		}
	}
	return cpu / time.Duration(max(1, r.Events()))
}

func (w sampleWindow) resources(regions []string) Resources {
	highest := func(of func(seriesKey) float64, metric metricKind) float64 {
		return trend.SummariseBy(regions, func(name string) float64 { return of(seriesKeyOf(metric, name)) }).Max
	}
	return Resources{
		LiveHeapBytes:     highest(w.median, metricLiveHeapBytes),
		CacheBytes:        highest(w.median, metricCacheBytes),
		StreamBytes:       highest(w.median, metricStreamSize),
		DatabaseBytes:     highest(w.median, metricDatabaseSize),
		WALBytesPerSecond: highest(w.perSecond, metricReportedWALBytes),
		ReferenceWork:     secondsToDuration(w.median(seriesKey{metric: metricReferenceSeconds})),
		IdleCores:         w.perSecond(seriesKey{metric: metricIdleSeconds}),
		IOWaitCores:       w.perSecond(seriesKey{metric: metricIOWaitSeconds}),
		StolenCores:       w.perSecond(seriesKey{metric: metricStolenSeconds}),
	}
}

func (w sampleWindow) median(k seriesKey) float64 {
	return trend.Summarise(trend.Values(w.series(k))).Median
}

// perSecond returns the rate at which the counter k rose, or 0 if it fell or has fewer than two samples.
func (w sampleWindow) perSecond(k seriesKey) float64 {
	points := w.series(k)
	if len(points) < 2 {
		return 0
	}
	first, last := points[0], points[len(points)-1]
	return max(0, last.Value-first.Value) / (last.AtSeconds - first.AtSeconds)
}

// addSizes adds the sizes among the named region's metrics to the sample.
func (one *sample) addSizes(name string, metrics scrape.Metrics) {
	gauge := func(family, store string) float64 {
		for _, m := range metrics[family].GetMetric() {
			if scrape.Label(m, "store") == store {
				return m.GetGauge().GetValue()
			}
		}
		return 0
	}
	one.values[seriesKeyOf(metricLiveHeapBytes, name)] = cmp.Or(gauge("go_gc_heap_live_bytes", ""), gauge("go_memstats_heap_alloc_bytes", ""))
	one.values[seriesKeyOf(metricCacheBytes, name)] = gauge("pangea_cache_bytes", "")
	one.values[seriesKeyOf(metricStreamSize, name)] = gauge("pangea_space_bytes", "stream")
	one.values[seriesKeyOf(metricDatabaseSize, name)] = gauge("pangea_space_bytes", "database")
	if written := metrics.Sum("pangea_wal_written_bytes_total", nil); written > 0 {
		one.values[seriesKeyOf(metricReportedWALBytes, name)] = written
	}
}

// sampleMachine adds the speed of the machine and the time that its processors did not work to the sample.
func (one *sample) sampleMachine(ctx context.Context) error {
	one.values[seriesKey{metric: metricReferenceSeconds}] = TimeReferenceWork().Seconds()
	times, err := processors.TimesWithContext(ctx, false)
	for _, all := range times {
		one.values[seriesKey{metric: metricIdleSeconds}] = all.Idle + all.Iowait
		one.values[seriesKey{metric: metricIOWaitSeconds}] = all.Iowait
		one.values[seriesKey{metric: metricStolenSeconds}] = all.Steal
	}
	return err
}

// TimeReferenceWork times the sorting of a fixed permutation. That is much shorter than a time slice, so the median of
// many calls shows the speed of a processor, and not the wait for one.
func TimeReferenceWork() time.Duration {
	numbers := rand.New(rand.NewPCG(1, 1)).Perm(2000)
	began := time.Now()
	slices.Sort(numbers)
	return time.Since(began)
}
