package load

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/progress"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/trend"
	"github.com/pangea-db/pangea/region/topology"
)

// RunTrial sends the load to all regions, measures until they have applied all of it, and prints a summary.
func (l Load) RunTrial(ctx context.Context, w *experiment.World) (*Trial, error) {
	m := meter.New(w.Topology, w.Processes, l.sampleInterval(), nil)
	t := &Trial{Load: l, started: time.Now(), meter: m}
	beside, stop := context.WithCancel(ctx)
	defer stop()
	var watching errgroup.Group
	watching.Go(func() error { return m.Run(beside) })
	watching.Go(func() error { return t.probeLatency(beside, w.Topology, m) })
	end := progress.StartTimed(w.Out(), l.DescribeRate(), l.Duration)
	sending := l.Start(ctx, w.Topology.Regions...)
	<-sending.Ended
	t.Elapsed = time.Since(t.started)
	end()
	stop()
	var responses ResponseStats
	ending, draining := errgroup.WithContext(ctx)
	ending.Go(func() (err error) {
		responses, err = sending.Wait()
		return err
	})
	ending.Go(func() error { return t.measureDrain(draining, w) })
	if err := errors.Join(ending.Wait(), watching.Wait()); err != nil {
		return nil, err
	}
	t.addResults(responses, m)
	w.Logf("%s", t)
	return t, nil
}

// measureDrain waits until all regions have all writes. A timeout is a result, and not an error.
func (t *Trial) measureDrain(ctx context.Context, w *experiment.World) (err error) {
	t.DrainTime, err = w.AwaitReplication(ctx)
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		t.DrainTime, err = -1, nil
	}
	return err
}

// sampleInterval returns how often metrics are sampled. Short loads are sampled more often, to give the regression
// enough points.
func (l Load) sampleInterval() time.Duration {
	return min(max(l.Duration/60, 250*time.Millisecond), time.Second)
}

// probeLatency measures client latency with a light open-loop load, one window at a time, until ctx is done. It discards the
// final, incomplete window.
func (t *Trial) probeLatency(ctx context.Context, world *topology.Topology, m *meter.Meter) error {
	cfg := gen.Config{
		Workload: workload.Config{
			Seed: uint64(t.Load.Seed), KeysPerClass: 10_000, ZipfExponent: ZipfExponent, Mix: workload.ClassMix{workload.Counter: 1, workload.Profile: 1},
			ReadPercent: 50, KeyPrefix: "probe-", // the probe shares no keys with the main load
		},
		OpsPerSecond: 100, Duration: min(10*time.Second, t.Load.Duration/3), Targets: gen.RegionEndpoints(world),
	}
	for {
		run, err := gen.New(cfg)
		if err != nil {
			return err
		}
		found := run.Run(ctx)
		if ctx.Err() != nil {
			return nil
		}
		r, seen := found.Report, m.Report(found.StartedAt, time.Now())
		t.Writes += r.Writes.SuccessCount
		t.addProbeErrors(r.Writes)
		t.addProbeErrors(r.Reads)
		t.Windows = append(t.Windows, WindowStats{
			MidpointSeconds: found.StartedAt.Add(found.Elapsed / 2).Sub(t.started).Seconds(),
			WritesPerSecond: float64(seen.Events()) / max(seen.Elapsed, time.Nanosecond).Seconds(),
			WriteP50:        ms(r.Writes.P50), WriteP99: ms(r.Writes.P99), ReadP50: ms(r.Reads.P50), ReadP99: ms(r.Reads.P99),
		})
	}
}

// addProbeErrors counts the failed operations of row.
func (t *Trial) addProbeErrors(row measure.LatencyRow) {
	if t.ProbeErrors == nil {
		t.ProbeErrors = map[string]uint64{}
	}
	for outcome, n := range map[measure.Outcome]uint64{
		measure.Refused: row.RefusedCount, measure.Unavailable: row.UnavailableCount, measure.Unknown: row.UnknownOutcomeCount,
	} {
		if n > 0 {
			t.ProbeErrors[outcome.String()+" "+row.Name] += n
			t.Failed += n
		}
	}
}

// addResults fills in the trial's throughput, lag and resource use from wrk's statistics and the sampled metrics. Call
// it after the load has ended.
func (t *Trial) addResults(responses ResponseStats, m *meter.Meter) {
	t.AchievedRate, t.P50, t.P99 = responses.Rate(), responses.P50, responses.P99
	t.Writes += responses.Writes
	t.Failed += responses.Failed()
	t.Errors = responses.Errors
	end := t.started.Add(t.Elapsed)
	all, warm := m.Report(t.started, end), m.Report(t.started.Add(t.Elapsed/3), end)
	for i, l := range all.Links { // both reports list the links in the same order
		t.Links = append(t.Links, LinkStats{Name: l.Origin + " → " + l.Destination, OneWayDelay: l.OneWayDelay, VisibilityLag: warm.Links[i].VisibilityLag, Lag: trend.NewSeries(l.Lag)})
	}
	for i, p := range all.Processes {
		cpu := warm.Processes[i].CPU.Seconds() / max(warm.Elapsed, time.Nanosecond).Seconds()
		t.Processes = append(t.Processes, ProcessUsage{Name: p.Name, CPUCores: cpu, RSS: trend.NewSeries(p.RSS), PeakRSS: trend.Summarise(trend.Values(p.RSS)).Max})
	}
}
