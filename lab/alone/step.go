package alone

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/internal/scrape"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/trend"
)

// loadStep is one period of load at a fixed rate, with its measurements.
type loadStep struct {
	WritesPerSecond float64       `json:"rate"` // writes per second over all regions
	ViaRouter       bool          `json:"routed"`
	Round           int           `json:"round"` // round 0 is the warm-up
	Duration        time.Duration `json:"duration_ns"`

	LoadReport        *measure.Report          `json:"load"`
	HadRaisedPriority bool                     `json:"priority"` // whether the region's processes and clients had raised scheduling priority
	CPUByProcess      map[string]time.Duration `json:"cpu_ns"`
	Elapsed           time.Duration            `json:"took_ns"` // wall time over which CPU was measured
	Playback          playbackStats            `json:"played"`
	Metrics           regionMetrics            `json:"seen"`
	UpsertMillis      trend.Summary            `json:"upsert_ms"` // latency of plain upserts at the same rate in the same round

	seed             uint64
	recordedPeerLogs map[string]recordedLog // log to replay for each peer
}

// playbackStats summarises the log entries that the fake peers replayed during one period of load.
type playbackStats struct {
	Events   int           `json:"events"`
	Entries  int           `json:"entries"`
	DelayP99 time.Duration `json:"late_p99_ns"`
}

// regionMetrics holds values from the region's /metrics for one period of load.
type regionMetrics struct {
	EntriesShipped          float64 `json:"entries"`             // entries of the region's own log that it published to its peers
	VisibilityLagP99Seconds float64 `json:"visible_p99_seconds"` // p99 seconds from a fake peer's commit until the region applied it, including link latency
}

// runLoadGenerator sends one region's share of the step's load to each address. All calls use the same keys.
func (s *loadStep) runLoadGenerator(ctx context.Context, w *experiment.World, seed uint64, readPercent int, addresses ...string) (*gen.Result, error) {
	writes := s.WritesPerSecond * float64(len(addresses)) / float64(len(w.Topology.Regions))
	flags := []string{
		"-rate", fmt.Sprint(writes * 100 / float64(100-readPercent)), "-reads", fmt.Sprint(readPercent),
		"-duration", s.Duration.String(), "-seed", fmt.Sprint(seed), "-prefix", "alone-",
	}
	for _, address := range addresses {
		flags = append(flags, "-target", "http://"+address)
	}
	return w.RunGenerator(ctx, func(_ int, first bool) { s.HadRaisedPriority = s.HadRaisedPriority && first }, flags...)
}

// measure runs the step's load and records its metrics. It waits until the region has applied all replayed log entries.
func (s *loadStep) measure(ctx context.Context, w *experiment.World, fakePeers []*fakePeer) error {
	region := w.Regions[regionUnderTest(w.Topology).Name]
	before, err := meter.ScrapeMetrics(region)
	if err != nil {
		return err
	}
	if err := s.measureCPU(ctx, w, fakePeers); err != nil {
		return err
	}
	if err := awaitReplayApplied(ctx, w, fakePeers); err != nil {
		return err
	}
	after, err := meter.ScrapeMetrics(region)
	const entries = "pangea_shipper_entries_total"
	s.Metrics = regionMetrics{after.Sum(entries, nil) - before.Sum(entries, nil), visibilityLagHistogram(after).Since(visibilityLagHistogram(before)).Quantile(0.99)}
	return err
}

func visibilityLagHistogram(metrics scrape.Metrics) (h scrape.Histogram) {
	for _, m := range metrics["pangea_visibility_lag_seconds"].GetMetric() {
		h.Add(m.GetHistogram())
	}
	return h
}

// measureCPU runs the load and records the CPU time of all processes.
func (s *loadStep) measureCPU(ctx context.Context, w *experiment.World, fakePeers []*fakePeer) error {
	pids, err := w.Processes.Pids()
	if err != nil {
		return err
	}
	pids[fakePeersProcessName], s.HadRaisedPriority = os.Getpid(), true
	for _, part := range processNamesOfRegion(regionUnderTest(w.Topology).Name) {
		if pids[part] == 0 {
			return fmt.Errorf("%s has ended", part)
		}
		s.HadRaisedPriority = experiment.RaisePriority(pids[part]) && s.HadRaisedPriority
	}
	var result *gen.Result
	begun := time.Now()
	s.CPUByProcess, err = meter.CPUByProcess(ctx, pids, func() (err error) {
		result, err = s.replayAndSendLoad(ctx, w, fakePeers)
		return err
	})
	if err == nil {
		s.Elapsed, s.LoadReport, s.CPUByProcess[clientsProcessName] = time.Since(begun), result.Report, result.GeneratorCPUTime
	}
	return err
}

// processNamesOfRegion lists the processes that a region's own machine would run.
func processNamesOfRegion(region string) []string {
	return []string{"region-" + region, "postgres-" + region, "router-" + region}
}

// The names under which CPUByProcess lists the CPU time of the fake peers and of the load generator.
const fakePeersProcessName, clientsProcessName = "players", "clients"

// replayAndSendLoad replays the recorded logs while the region's clients send their operations.
func (s *loadStep) replayAndSendLoad(ctx context.Context, w *experiment.World, fakePeers []*fakePeer) (result *gen.Result, err error) {
	all, ctx := errgroup.WithContext(ctx)
	late := make([][]time.Duration, len(fakePeers))
	for i, p := range fakePeers {
		s.Playback.Events += s.recordedPeerLogs[p.name].eventCount()
		all.Go(func() (err error) {
			late[i], err = p.replayLog(ctx, s.recordedPeerLogs[p.name])
			return err
		})
	}
	address := regionUnderTest(w.Topology).HTTP
	if s.ViaRouter {
		address = regionUnderTest(w.Topology).Router
	}
	all.Go(func() (err error) {
		result, err = s.runLoadGenerator(ctx, w, s.seed+1, 50, address)
		return err
	})
	err = all.Wait()
	if each := slices.Sorted(slices.Values(slices.Concat(late...))); len(each) > 0 {
		s.Playback.Entries, s.Playback.DelayP99 = len(each), each[len(each)*99/100]
	}
	return result, err
}
