package pglogical

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

// measurement is the result of one load on one system. Links has a single element, which holds the worst lag of all
// links.
type measurement struct {
	System string `json:"system"`
	Round  int    `json:"round"`
	load.Trial
	DifferingKeys int `json:"differing_keys"` // keys that differ between regions, counted after the last load of a turn

	TotalTime time.Duration            `json:"total_ns"` // from the start of the clients until replication had finished
	CPU       map[string]time.Duration `json:"cpu_ns"`   // by kind of process, until replication had finished
}

// replicationKeptUp reports whether replication kept up: the lag did not grow, and the backlog drained soon after the load.
func (m *measurement) replicationKeptUp() bool {
	return len(m.LinksWithRisingLag()) == 0 && m.DrainedInTime()
}

// replicatedRate returns the writes per second until all regions had all writes, or 0 if they never did.
func (m *measurement) replicatedRate() float64 {
	if m.DrainTime < 0 {
		return 0
	}
	return float64(m.Writes) / max(m.TotalTime, time.Nanosecond).Seconds()
}

func (m *measurement) p50Millis() float64 { return 1000 * m.P50.Seconds() }
func (m *measurement) p99Millis() float64 { return 1000 * m.P99.Seconds() }

// measure is like measureRateAndLag, and also measures CPU time.
func (t *benchmark) measure(ctx context.Context, r turn, l load.Load) (*measurement, error) {
	before, err := cpuByKind(ctx, r)
	if err != nil {
		return nil, err
	}
	m, err := t.measureRateAndLag(ctx, r, l)
	if err != nil {
		return nil, err
	}
	m.CPU, err = cpuByKind(ctx, r)
	for kind := range m.CPU {
		m.CPU[kind] -= before[kind]
	}
	return m, err
}

// measureRateAndLag sends the load l to the running system r while sampling its replication lag, and then waits for replication
// to finish.
func (t *benchmark) measureRateAndLag(ctx context.Context, r turn, l load.Load) (*measurement, error) {
	l.Seed = 1000*l.Seed + l.Connections + l.RowsPerRequest // so that a load does not replay the keys of the one before
	regions := t.BaseTopology().RegionNames()
	beside, stop := context.WithCancel(ctx)
	defer stop()
	var lag []trend.Point
	var watching errgroup.Group
	watching.Go(func() (err error) {
		if l.RowsPerRequest == 1 { // Pangea would slow batches down in favour of the probe's single writes.
			lag, err = sampleLag(beside, r, regions)
		}
		return err
	})
	began := time.Now()
	sending := r.startLoad(ctx, l)
	<-sending.Ended
	ended := time.Now()
	stop()
	drainErr := awaitReplication(ctx, r, regions)
	drainTime, totalTime := time.Since(ended), time.Since(began)
	if errors.Is(drainErr, context.DeadlineExceeded) && ctx.Err() == nil {
		drainTime, drainErr = -1, nil // Unreplicated writes are counted later as differing keys.
	}
	responses, err := sending.Wait()
	if err := errors.Join(err, watching.Wait(), drainErr); err != nil {
		return nil, err
	}
	m := &measurement{System: r.system, Round: r.round, TotalTime: totalTime, Trial: load.Trial{
		Load: l, Elapsed: responses.Elapsed, AchievedRate: responses.Rate(), Writes: responses.Writes, Failed: responses.Failed(),
		P50: responses.P50, P99: responses.P99, DrainTime: drainTime,
		Links: []load.LinkStats{{Name: "the slowest", Lag: trend.NewSeries(lag)}},
	}}
	t.Logf("%-9s %d clients × %d rows: %.0f writes/s, p99 %s ms, replicated after: %s", r.system, l.Connections, l.RowsPerRequest,
		m.AchievedRate, report.Milliseconds(m.P99), m.FormatDrainTime())
	return m, nil
}

// sampleLag writes a timestamp in each region ten times a second and reads it in the other regions, until ctx is done.
// Each returned point is the age in seconds of the stalest timestamp that was read.
func sampleLag(ctx context.Context, r runningSystem, regions []string) (lag []trend.Point, err error) {
	began := time.Now()
	watching, ctx := errgroup.WithContext(ctx)
	often := func(do func() error) {
		watching.Go(func() error {
			err := poll.Until(ctx, 100*time.Millisecond, func() (bool, error) { return false, do() })
			if ctx.Err() != nil {
				return nil
			}
			return err
		})
	}
	for _, region := range regions {
		often(func() error { return r.put(ctx, region, "probe-"+region, nowMicros()) })
	}
	often(func() error {
		ages := make([]time.Duration, len(regions))
		asking, ctx := errgroup.WithContext(ctx)
		for i, region := range regions {
			asking.Go(func() (err error) {
				ages[i], err = maxProbeAge(ctx, r, region, regions)
				return err
			})
		}
		err := asking.Wait()
		if err == nil && slices.Min(ages) > 0 {
			lag = append(lag, trend.Point{AtSeconds: time.Since(began).Seconds(), Value: slices.Max(ages).Seconds()})
		}
		return err
	})
	err = watching.Wait()
	return lag, err
}

// maxProbeAge returns the replication lag of region: the age of the oldest probe timestamp that it currently shows from
// any peer. It returns 0 if some peer's probe row has not arrived yet.
func maxProbeAge(ctx context.Context, r runningSystem, region string, regions []string) (worst time.Duration, err error) {
	for _, origin := range regions {
		if region == origin {
			continue
		}
		value, err := r.get(ctx, region, "probe-"+origin)
		if err != nil || value == "" {
			return 0, err
		}
		written, err := strconv.ParseInt(value, 10, 64)
		if err != nil {
			return 0, fmt.Errorf("probe of %s in %s: %w", origin, region, err)
		}
		worst = max(worst, time.Since(time.UnixMicro(written)))
	}
	return worst, nil
}

// nowMicros returns the current Unix time in microseconds as a string, which both systems store unchanged.
func nowMicros() string { return strconv.FormatInt(time.Now().UnixMicro(), 10) }

// replicationTimeout exceeds the three minutes for which pglogical's manager may sleep before it notices a failed apply
// worker. It can miss the wake-up if the worker fails while it starts another one.
const replicationTimeout = 4 * time.Minute

// awaitReplication writes a sentinel row in each region and waits until every region has all sentinels. Logs are
// applied in order, so all earlier writes have arrived too (I6).
func awaitReplication(ctx context.Context, r runningSystem, regions []string) error {
	waiting, ctx := errgroup.WithContext(ctx)
	for _, origin := range regions {
		waiting.Go(func() error {
			key, value := "last-"+origin, nowMicros()
			if err := r.put(ctx, origin, key, value); err != nil {
				return err
			}
			return experiment.PollUntil(ctx, replicationTimeout, 5*time.Millisecond, func() (bool, error) {
				for _, region := range regions {
					if got, err := r.get(ctx, region, key); err != nil || got != value {
						return false, err
					}
				}
				return true, nil
			})
		})
	}
	return waiting.Wait()
}
