// Package latency compares the latency of local writes (profiles) with that of writes that go through an owner
// (handles), from clients in each region.
//
//	client of C ─▶ C: a profile                        committed in C
//	            ─▶ C: a handle that C owns             and stored by a peer
//	            ─▶ C ─link─▶ O: a handle that O owns   committed and stored there, then shown in C
//
// Each client writes sequentially at a low rate, so the results reflect network distance rather than load.
package latency

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/internal/parallel"
	"github.com/pangea-db/pangea/internal/progress"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

const help = `Starts a fresh stack below .pangea/bench (yours must be down; its data stays), and times
writes from clients of each region, one after the other: profiles, and claims of handles
that each of the regions owns. It exits with 1 if a profile takes 15 ms (p99), if a claim
is faster than the way to its owner and back, or if a link that is made longer does not
show.

For example: pangea exp latency, or pangea exp latency -short`

// Experiment returns the experiment that measures the latency cost of strong consistency.
func Experiment() experiment.Experiment {
	return experiment.Experiment{
		Name:                 "latency",
		Usage:                "time local writes against those that go to a remote owner",
		Help:                 help,
		Flags:                []cli.Flag{&cli.IntFlag{Name: "writes", Value: 1000, Usage: "of each kind, from each region"}},
		ShortRunFlags:        map[string]string{"writes": "100"},
		SupportsRunningWorld: true,
		EstimatedDuration:    2 * time.Minute, EstimatedShortDuration: 50 * time.Second,
		Run: experiment.InOneWorld(measure),
	}
}

// WriteKind classifies a write by the client's region and, for a handle (unique name), by the region that owns the
// handle.
type WriteKind struct {
	ClientRegion string `json:"region"` // region of the client
	OwnerRegion  string `json:"owner"`  // region that owns the written handle (unique name); empty for a profile write, which is local
}

// Stats holds the latency statistics of one WriteKind.
type Stats struct {
	WriteKind
	RTT    time.Duration `json:"rtt_ns"` // round-trip time from the client's region to the region that owns the key
	Count  int64         `json:"count"`
	Failed int           `json:"failed"`
	P50    time.Duration `json:"p50_ns"`
	P99    time.Duration `json:"p99_ns"`
	Max    time.Duration `json:"max_ns"`
}

// Results holds the latencies of all kinds of writes, and the control measurement with a slower link.
type Results struct {
	Stats    []Stats        `json:"costs"`
	SlowLink SlowLinkResult `json:"stretch"`
}

// SlowLinkResult holds two latencies measured after ExtraRTT was added to one link: that of a write that crosses the
// link, and that of a local write.
type SlowLinkResult struct {
	ExtraRTT                time.Duration `json:"by_ns"`
	CrossRegionWriteLatency Stats         `json:"across"`
	LocalWriteLatency       Stats         `json:"profile"`
}

const (
	// warmUpWrites is the number of initial writes that are not timed, while connections and query plans are set up.
	warmUpWrites = 20
	// writeInterval is the minimum interval between two writes of a client.
	writeInterval = 10 * time.Millisecond
)

// measure times all kinds of writes. The world must have no other load.
func measure(ctx context.Context, w *experiment.World) (*report.Record, error) {
	if err := w.AwaitHandleOwners(ctx, w.Topology.RegionNames()...); err != nil {
		return nil, err
	}
	m := &latencyMeasurer{World: w}
	var kinds []WriteKind
	for _, name := range w.Topology.RegionNames() {
		kinds = append(kinds, WriteKind{ClientRegion: name})
		for _, owner := range w.Topology.RegionNames() {
			kinds = append(kinds, WriteKind{ClientRegion: name, OwnerRegion: owner})
		}
	}
	costs, err := m.measureWriteKinds(ctx, kinds, w.Int("writes"))
	if err != nil {
		return nil, err
	}
	f := &Results{Stats: costs}
	if f.SlowLink, err = m.measureSlowLink(ctx); err != nil {
		return nil, err
	}
	return f.buildRecord(), nil
}

type latencyMeasurer struct {
	*experiment.World
	keyCounter atomic.Int64
}

// sampleCount returns how many writes of this kind to time: n for writes to handles (unique names), and ten times as
// many for profile writes.
func (k WriteKind) sampleCount(n int) int {
	if k.OwnerRegion == "" {
		return 10 * n // profile writes are fast, and their p99 needs more samples
	}
	return n
}

// measureWriteKinds measures the given kinds of writes concurrently.
func (m *latencyMeasurer) measureWriteKinds(ctx context.Context, kinds []WriteKind, writes int) ([]Stats, error) {
	total := 0
	for _, kind := range kinds {
		total += warmUpWrites + kind.sampleCount(writes)
	}
	bar := progress.Start(m.Out(), "writes", total)
	defer bar.End()
	costs := make([]Stats, len(kinds))
	parallel.ForEach(kinds, func(i int, kind WriteKind) {
		costs[i] = m.measureWriteKind(ctx, kind, kind.sampleCount(writes), bar.Step)
	})
	return costs, ctx.Err()
}

// measureWriteKind times sequential writes of one kind, and calls onProgress before each write.
func (m *latencyMeasurer) measureWriteKind(ctx context.Context, kind WriteKind, writes int, onProgress func()) Stats {
	cost := Stats{WriteKind: kind, RTT: m.Topology.RoundTripTime(kind.ClientRegion, kind.OwnerRegion)}
	var times []float64
	tick := time.NewTicker(writeInterval)
	defer tick.Stop()
	for i := -warmUpWrites; i < writes && ctx.Err() == nil; i++ {
		onProgress()
		name := m.nextKey(kind)
		sent := time.Now()
		response, err := m.Regions[kind.ClientRegion].Do(writeRequest(kind, name), nil)
		if err != nil || response.Status/100 != 2 {
			cost.Failed++
		} else if i < 0 {
			continue
		} else {
			times = append(times, float64(time.Since(sent)))
		}
		<-tick.C
	}
	s := trend.Summarise(times)
	cost.Count = int64(s.Count)
	cost.P50, cost.P99, cost.Max = time.Duration(s.Median), time.Duration(s.P99), time.Duration(s.Max)
	return cost
}

// nextKey returns an unused key. If kind names an owner region, the key falls into one of that region's shards.
func (m *latencyMeasurer) nextKey(kind WriteKind) string {
	for {
		name := fmt.Sprintf("tax-%d-%d", m.Seed(), m.keyCounter.Add(1))
		if kind.OwnerRegion == "" || m.Topology.Handles.Owner(name) == kind.OwnerRegion {
			return name
		}
	}
}

func writeRequest(kind WriteKind, name string) request.Request {
	if kind.OwnerRegion == "" {
		return request.PutProfile(name, []byte(`{"name":"Ada"}`))
	}
	return request.Claim(name, "user:1")
}

// measureSlowLink adds latency between the first two regions. It then times writes to handles (unique names) that must
// cross that link, and local profile writes.
func (m *latencyMeasurer) measureSlowLink(ctx context.Context) (s SlowLinkResult, err error) {
	a, b := m.Topology.RegionNames()[0], m.Topology.RegionNames()[1]
	s.ExtraRTT = 100 * time.Millisecond
	network := links.Open(m.Topology)
	m.Logf("%s and %s %v further apart", a, b, s.ExtraRTT)
	if err := network.SetLatency(ctx, a, b, m.Topology.RoundTripTime(a, b)+s.ExtraRTT, m.Topology.Jitter); err != nil {
		return s, err
	}
	costs, err := m.measureWriteKinds(ctx, []WriteKind{{ClientRegion: a, OwnerRegion: b}, {ClientRegion: a}}, max(20, m.Int("writes")/10))
	if err != nil {
		return s, err
	}
	s.CrossRegionWriteLatency, s.LocalWriteLatency = costs[0], costs[1]
	return s, network.ResetLatency(context.WithoutCancel(ctx))
}
