package once

import (
	"bytes"
	"context"
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/trend"
)

// timings holds request latencies in milliseconds.
type timings []float64

func (t timings) median() float64 { return trend.Summarise(t).Median }

// send sends the request r directly to region, and appends its latency to the list.
func (t *timings) send(w *experiment.World, region string, r request.Request) error {
	begun := time.Now()
	a, err := w.Regions[region].Call(r)
	*t = append(*t, 1000*time.Since(begun).Seconds())
	if err == nil && bytes.Count(a.NDJSONBody, []byte(`"status":`)) != bytes.Count(a.NDJSONBody, []byte(`"status":200`)) {
		err = fmt.Errorf("lines were refused: %.300s", a.NDJSONBody)
	}
	if err != nil {
		return fmt.Errorf("%s %s in %s: %w", r.Method, r.Path, region, err)
	}
	return nil
}

// batch returns a batch request with n writes across four data classes, on keys that start with prefix. The batch also
// claims each of names as a handle (unique name).
func batch(atomic bool, prefix string, n int, names ...string) request.Request {
	writes := []string{`"op":"profile.put","value":{"units":1}`, `"op":"counter.incr"`, `"op":"tags.add","tag":"a"`, `"op":"prefs.patch","value":{"a":1}`}
	var body []byte
	for i := range n {
		body = fmt.Appendf(body, `{"key":"%s:%d",%s}`+"\n", prefix, i, writes[i%len(writes)])
	}
	for _, name := range names {
		body = fmt.Appendf(body, `{"op":"handle.put","key":%q,"claimant":"user:1"}`+"\n", name)
	}
	if atomic {
		return request.Atomic(body)
	}
	return request.Batch(body)
}

// batchSizeCost is the cost of batches of one size. Index 0 of each array is for plain batches, index 1 for atomic
// batches.
type batchSizeCost struct {
	Lines   int              `json:"lines"`
	Elapsed [2]timings       `json:"-"`
	CPU     [2]time.Duration `json:"cpu_ns"` // total CPU time of all regions and their databases
}

// timeBatchSizes measures the cost of plain and atomic batches of 4 and 100 writes, sent one at a time to the first
// region. The batches claim no unique names. The two kinds take turns in going first.
func timeBatchSizes(ctx context.Context, w *experiment.World) ([]*batchSizeCost, error) {
	costs := []*batchSizeCost{{Lines: 4}, {Lines: 100}}
	for _, c := range costs {
		w.Logf("timing batches of %d lines", c.Lines)
		for i := range 2 * w.Int("turns") {
			if err := c.measureRound(ctx, w, (i+i/2)%2); err != nil {
				return nil, err
			}
		}
	}
	return costs, nil
}

// measureRound sends plain (kind 0) or atomic (kind 1) batches, and adds the CPU time used until all regions have
// applied them.
func (c *batchSizeCost) measureRound(ctx context.Context, w *experiment.World, kind int) error {
	cpu, err := meter.TotalCPU(ctx, w.Processes, []string{"region", "postgres"}, func() error {
		for range 5 + 80/c.Lines {
			prefix := fmt.Sprintf("cost:%d:%d:%d", c.Lines, len(c.Elapsed[kind]), kind)
			if err := c.Elapsed[kind].send(w, w.Topology.RegionNames()[0], batch(kind == 1, prefix, c.Lines)); err != nil {
				return err
			}
		}
		_, err := w.AwaitReplication(ctx)
		return err
	})
	c.CPU[kind] += cpu
	return err
}

// handleLatency is how long a client in ClientRegion takes to claim one handle (unique name) from each of OwnerRegions.
type handleLatency struct {
	Region string   `json:"region"`
	Owners []string `json:"owners"`
	Claim  float64  `json:"claim_ms"` // median latency of claiming one name, for the slowest owner region
	Batch  float64  `json:"batch_ms"` // median latency of an atomic batch that claims one name from every owner region
}

// timeHandles measures the latency of claiming handles (unique names). It covers every combination of a client region
// with up to three owner regions, concurrently.
func timeHandles(ctx context.Context, w *experiment.World) (costs []*handleLatency, err error) {
	regions := w.Topology.RegionNames()
	if err := w.AwaitHandleOwners(ctx, regions...); err != nil {
		return nil, err
	}
	w.Logf("timing claims, and batches with names")
	clients, ctx := errgroup.WithContext(ctx)
	for _, region := range regions {
		for set := uint(1); set < 1<<len(regions); set++ {
			if bits.OnesCount(set) > 3 {
				continue
			}
			c := &handleLatency{Region: region}
			c.Owners = slices.DeleteFunc(slices.Clone(regions), func(r string) bool { return set>>slices.Index(regions, r)&1 == 0 })
			costs = append(costs, c)
			clients.Go(func() error { return c.measureRounds(ctx, w) })
		}
	}
	return costs, clients.Wait()
}

// measureRounds repeatedly times two ways of claiming one handle (unique name) from each owner region: with separate
// requests, and in one atomic batch with four other writes.
func (c *handleLatency) measureRounds(ctx context.Context, w *experiment.World) error {
	claims, batches := make([]timings, len(c.Owners)), timings{}
	for turn := 0; turn < w.Int("turns") && ctx.Err() == nil; turn++ {
		prefix := fmt.Sprintf("cost:%s:%s:%d", c.Region, strings.Join(c.Owners, "-"), turn)
		var names []string
		for i, owner := range c.Owners {
			names = append(names, handleOwnedBy(w, owner, prefix+":batch"))
			if err := claims[i].send(w, c.Region, request.Claim(handleOwnedBy(w, owner, prefix+":claim"), "user:1")); err != nil {
				return err
			}
		}
		if err := batches.send(w, c.Region, batch(true, prefix, 4, names...)); err != nil {
			return err
		}
	}
	c.Claim, c.Batch = trend.SummariseBy(claims, timings.median).Max, batches.median()
	return ctx.Err()
}

// handleOwnedBy returns a handle (unique name) that starts with prefix and falls into a shard of the region owner.
func handleOwnedBy(w *experiment.World, owner, prefix string) string {
	for i := 0; ; i++ {
		if name := fmt.Sprintf("%s:%d", prefix, i); w.Topology.Handles.Owner(name) == owner {
			return name
		}
	}
}
