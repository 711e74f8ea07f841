package watchers

import (
	"bytes"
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
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/internal/scrape"
)

// phase holds the measurements of one period of writes, with or without watchers.
type phase struct {
	Watched         bool        `json:"watched"`
	Writes          int         `json:"writes"` // number of acknowledged writes
	Failed          int         `json:"failed"`
	WriteLatency    percentiles `json:"answer"` // time from a write's scheduled start to its response
	DeliveryLatency percentiles `json:"told"`   // time from a write's scheduled start until its watcher received the event
	Cores           float64     `json:"cores"`  // average cores used by the region's process
	Memory          float64     `json:"memory"` // resident bytes of the region's process at the end
}

// percentiles holds the p50 and p99 of a latency.
type percentiles struct {
	P50 time.Duration `json:"p50_ns"`
	P99 time.Duration `json:"p99_ns"`
}

// samples collects durations. It is safe for concurrent use.
type samples struct {
	mu  sync.Mutex
	all []time.Duration
}

func (s *samples) add(d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = append(s.all, d)
}

// drain returns the percentiles and the number of the samples, and empties s.
func (s *samples) drain() (t percentiles, n int) {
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

// write increments counters at a fixed rate for the given duration, and returns the measured latencies. The keys rotate
// through the prefixes that the watchers subscribe to.
func (c *watcherPool) write(ctx context.Context, lasts time.Duration) phase {
	var latencies samples
	var sending sync.WaitGroup
	begun, places, sent := time.Now(), make(chan struct{}, maxConcurrentWrites), 0
	for c.delays.drain(); ; sent++ {
		due := begun.Add(time.Duration(float64(sent) / c.rate * float64(time.Second)))
		if due.Sub(begun) >= lasts || chaos.Sleep(ctx, time.Until(due)) != nil {
			break
		}
		places <- struct{}{}
		w := &c.watchers[sent%len(c.watchers)]
		sending.Go(func() {
			defer func() { <-places }()
			key := w.beginWrite(due)
			if a, err := c.region.Do(request.Request{Method: http.MethodPost, Path: "/counter/" + key + "/incr"}, nil); err == nil && a.Status == http.StatusOK {
				latencies.add(time.Since(due))
				w.markAcknowledged(key)
			}
		})
	}
	sending.Wait()
	var t phase
	t.WriteLatency, t.Writes = latencies.drain()
	t.DeliveryLatency, _ = c.delays.drain()
	t.Failed = sent - t.Writes
	return t
}

func (t *trial) runPhase(ctx context.Context, watched bool) error {
	runtime.GC() // collect now: with this many watchers a GC takes 0.2 s, which would inflate write latency
	before, err := t.readUsage()
	found := t.pool.write(ctx, t.Duration("duration"))
	after, failed := t.readUsage()
	found.Watched, found.Cores, found.Memory = watched, after.cores(before), after.memory
	t.Phases = append(t.Phases, found)
	return errors.Join(err, failed, ctx.Err())
}

// measureIdleCPU returns the average number of CPU cores that the region uses without writes. It measures for up to 10
// s, which covers two heartbeats of the change feed.
func (t *trial) measureIdleCPU(ctx context.Context) (float64, error) {
	before, err := t.readUsage()
	waited := chaos.Sleep(ctx, min(10*time.Second, t.Duration("duration")))
	after, failed := t.readUsage()
	return after.cores(before), errors.Join(err, waited, failed)
}

// usage is a sample of the region's resource and feed metrics.
type usage struct {
	at                                     time.Time
	cpu, memory, watchers, slowDisconnects float64
}

func (u usage) cores(before usage) float64 {
	return (u.cpu - before.cpu) / u.at.Sub(before.at).Seconds()
}

func (t *trial) readUsage() (usage, error) {
	var page bytes.Buffer
	if _, err := t.Regions[t.region].Do(request.Request{Method: http.MethodGet, Path: "/metrics"}, &page); err != nil {
		return usage{}, fmt.Errorf("read the metrics of %s: %w", t.region, err)
	}
	m, err := scrape.Read(&page)
	gauge := func(name string) (value float64) {
		for _, metric := range m[name].GetMetric() {
			value += metric.GetGauge().GetValue()
		}
		return value
	}
	return usage{
		at: time.Now(), cpu: m.Sum("process_cpu_seconds_total", nil), memory: gauge("process_resident_memory_bytes"), watchers: gauge("pangea_feed_watchers"),
		slowDisconnects: m.Sum("pangea_feed_ended_total", func(m *dto.Metric) bool { return scrape.Label(m, "reason") == "slow" }),
	}, err
}
