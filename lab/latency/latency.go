// Package latency compares the latency of local writes of every class with that of writes that wait for another
// region, from clients in each region.
//
//	client of C ─▶ C: any class but handle             committed in C
//	            ─▶ C: the same with X-Ack: peer        and stored by a peer
//	            ─▶ C: a handle that C owns             and stored by a peer
//	            ─▶ C ─link─▶ O: a handle that O owns   committed and stored there, then shown in C
//
// Each client writes sequentially, and all clients run at once. On a slow machine, local writes therefore also wait for
// processors.
package latency

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/internal/parallel"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/progress"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

const help = `Starts a fresh stack below .pangea/bench (yours must be down; its data stays), and times
writes from clients of each region, one after the other: every class with and without
X-Ack: peer, and claims of handles that each of the regions owns. It exits with 1 if a local
write takes 15 ms (p99), if a claim is faster than the round trip to its owner, or if latency
that is added to a link does not show.

For example: pangea exp latency, or pangea exp latency -short`

// Experiment returns the experiment that measures the latency cost of strong consistency.
func Experiment() experiment.Experiment {
	return experiment.Experiment{
		Name:                 "latency",
		Usage:                "time local writes against those that wait for another region",
		Help:                 help,
		Flags:                []cli.Flag{&cli.IntFlag{Name: "writes", Value: 1000, Usage: "claims from each region to each owner; each class gets 4 times as many local writes, and a third as many with X-Ack: peer"}},
		ShortRunFlags:        map[string]string{"writes": "100"},
		SupportsRunningWorld: true,
		EstimatedDuration:    6 * time.Minute, EstimatedShortDuration: 50 * time.Second,
		Run: experiment.InOneWorld(measure),
	}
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
	if err := m.addStock(ctx); err != nil {
		return nil, err
	}
	costs, err := m.measureClients(ctx, clientsOf(w.Topology.RegionNames()), w.Int("writes"))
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

// measureClients runs the given clients concurrently.
func (m *latencyMeasurer) measureClients(ctx context.Context, clients [][]WriteKind, writes int) ([]Stats, error) {
	total := 0
	for _, kinds := range clients {
		total += warmUpWrites + len(kinds)*kinds[0].sampleCount(writes)
	}
	bar := progress.Start(m.Out(), "writes", total)
	defer bar.End()
	costs := make([][]Stats, len(clients))
	parallel.ForEach(clients, func(i int, kinds []WriteKind) {
		// Clients that wrote at the same moments would compete for the processors that their regions share.
		poll.Sleep(ctx, writeInterval*time.Duration(i)/time.Duration(len(clients)))
		costs[i] = m.measureClient(ctx, kinds, len(kinds)*kinds[0].sampleCount(writes), bar.Step)
	})
	return slices.Concat(costs...), ctx.Err()
}

// measureClient times sequential writes of the given kinds in turn, and calls onProgress before each write.
func (m *latencyMeasurer) measureClient(ctx context.Context, kinds []WriteKind, writes int, onProgress func()) []Stats {
	costs, times := make([]Stats, len(kinds)), make([][]float64, len(kinds))
	tick := time.NewTicker(writeInterval)
	defer tick.Stop()
	for i := 0; i < warmUpWrites+writes && ctx.Err() == nil; i++ {
		onProgress()
		k := i % len(kinds)
		write := m.nextWrite(kinds[k])
		sent := time.Now()
		response, err := m.Regions[kinds[k].ClientRegion].Do(write, nil)
		if err != nil || response.Status/100 != 2 {
			costs[k].Failed++
		} else if i >= warmUpWrites {
			times[k] = append(times[k], float64(time.Since(sent)))
		}
		<-tick.C
	}
	for k, kind := range kinds {
		s, c := trend.Summarise(times[k]), &costs[k]
		c.WriteKind, c.RTT, c.Count = kind, m.Topology.RoundTripTime(kind.ClientRegion, kind.OwnerRegion), int64(s.Count)
		c.P50, c.P99, c.Max = time.Duration(s.Median), time.Duration(s.P99), time.Duration(s.Max)
	}
	return costs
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
	costs, err := m.measureClients(ctx, [][]WriteKind{{claimOf(a, b)}, {localProfile(a)}}, max(20, m.Int("writes")/10))
	if err != nil {
		return s, err
	}
	s.CrossRegionWriteLatency, s.LocalWriteLatency = costs[0], costs[1]
	return s, network.ResetLatency(context.WithoutCancel(ctx))
}
