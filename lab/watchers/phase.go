package watchers

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"slices"
	"sync"
	"time"

	dto "github.com/prometheus/client_model/go"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/internal/scrape"
	"github.com/pangea-db/pangea/lab/meter"
)

// phaseResult holds the measurements of one period of writes, with or without watchers.
type phaseResult struct {
	HasWatchers     bool        `json:"watched"`
	Writes          int         `json:"writes"` // number of acknowledged writes
	Failed          int         `json:"failed"`
	WriteLatency    percentiles `json:"answer"` // time from a write's scheduled start to its response
	DeliveryLatency percentiles `json:"told"`   // time from a write's scheduled start until its watcher received the event
	CPUCores        float64     `json:"cores"`  // average cores used by the region's process
	MemoryBytes     float64     `json:"memory"` // resident bytes of the region's process at the end
}

// percentiles holds the p50 and p99 of a latency.
type percentiles struct {
	P50 time.Duration `json:"p50_ns"`
	P99 time.Duration `json:"p99_ns"`
}

// latencySamples collects durations. It is safe for concurrent use.
type latencySamples struct {
	mu  sync.Mutex
	all []time.Duration
}

func (s *latencySamples) add(d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = append(s.all, d)
}

// summarizeAndReset returns the percentiles and the number of the samples, and empties s.
func (s *latencySamples) summarizeAndReset() (t percentiles, n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if slices.Sort(s.all); len(s.all) > 0 {
		t = percentiles{s.all[len(s.all)/2], s.all[len(s.all)*99/100]}
	}
	n, s.all = len(s.all), nil
	return t, n
}

// maxConcurrentWrites limits the writes in flight.
const maxConcurrentWrites = 256

// sendWrites increments counters at a fixed rate for the given duration, and returns the measured latencies. The keys rotate
// through the prefixes that the watchers subscribe to.
func (c *watcherPool) sendWrites(ctx context.Context, duration time.Duration) phaseResult {
	var latencies latencySamples
	var sending sync.WaitGroup
	places := make(chan struct{}, maxConcurrentWrites)
	c.deliveryLatencies.summarizeAndReset()
	sent := gen.SendAtRate(ctx, time.Now(), c.writesPerSecond, uint64(c.writesPerSecond*duration.Seconds()), func(i uint64, due time.Time) {
		places <- struct{}{}
		w := &c.watchers[int(i)%len(c.watchers)]
		sending.Go(func() {
			defer func() { <-places }()
			key := w.beginWrite(due)
			if a, err := c.region.Do(request.Request{Method: http.MethodPost, Path: "/counter/" + key + "/incr"}, nil); err == nil && a.Status == http.StatusOK {
				latencies.add(time.Since(due))
				w.markAcknowledged(key)
			}
		})
	})
	sending.Wait()
	var t phaseResult
	t.WriteLatency, t.Writes = latencies.summarizeAndReset()
	t.DeliveryLatency, _ = c.deliveryLatencies.summarizeAndReset()
	t.Failed = sent - t.Writes
	return t
}

func (t *experimentRun) runPhase(ctx context.Context, withWatchers bool) error {
	runtime.GC() // collect now: with this many watchers a GC takes 0.2 s, which would inflate write latency
	before, err := t.readUsage()
	found := t.pool.sendWrites(ctx, t.Duration("duration"))
	after, failed := t.readUsage()
	found.HasWatchers, found.CPUCores, found.MemoryBytes = withWatchers, after.coresUsedSince(before), after.memory
	t.Phases = append(t.Phases, found)
	return errors.Join(err, failed, ctx.Err())
}

// measureIdleCPU returns the average number of CPU cores that the region uses without writes. It measures for up to 10
// s, which covers two heartbeats of the change feed.
func (t *experimentRun) measureIdleCPU(ctx context.Context) (float64, error) {
	before, err := t.readUsage()
	waited := chaos.Sleep(ctx, min(10*time.Second, t.Duration("duration")))
	after, failed := t.readUsage()
	return after.coresUsedSince(before), errors.Join(err, waited, failed)
}

// regionUsage is a sample of the region's resource and feed metrics.
type regionUsage struct {
	at                                           time.Time
	cpu, memory, watchers, slowReaderDisconnects float64
}

func (u regionUsage) coresUsedSince(before regionUsage) float64 {
	return (u.cpu - before.cpu) / u.at.Sub(before.at).Seconds()
}

func (t *experimentRun) readUsage() (regionUsage, error) {
	m, err := meter.ScrapeMetrics(t.Regions[t.region])
	if err != nil {
		return regionUsage{}, fmt.Errorf("read the metrics of %s: %w", t.region, err)
	}
	gauge := func(name string) (value float64) {
		for _, metric := range m[name].GetMetric() {
			value += metric.GetGauge().GetValue()
		}
		return value
	}
	return regionUsage{
		at: time.Now(), cpu: m.Sum("process_cpu_seconds_total", nil), memory: gauge("process_resident_memory_bytes"), watchers: gauge("pangea_feed_watchers"),
		slowReaderDisconnects: m.Sum("pangea_feed_ended_total", func(m *dto.Metric) bool { return scrape.Label(m, "reason") == "slow" }),
	}, nil
}
