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

// latenciesMillis holds request latencies in milliseconds.
type latenciesMillis []float64

func (t latenciesMillis) median() float64 { return trend.Summarise(t).Median }

// timeRequest sends the request r directly to region, and appends its latency to the list.
func (t *latenciesMillis) timeRequest(w *experiment.World, region string, r request.Request) error {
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

// batchRequest returns a batch request with n writes across four data classes, on keys that start with prefix. The batch also
// claims each of names as a handle (unique name).
func batchRequest(atomic bool, prefix string, n int, names ...string) request.Request {
	writes := []string{`"op":"profile.put","value":{"units":1}`, `"op":"counter.incr"`, `"op":"tags.add","tag":"a"`, `"op":"prefs.patch","value":{"a":1}`}
	var body []byte
	for i := range n {
		body = fmt.Appendf(body, `{"key":"%s:%d",%s}`+"\n", prefix, i, writes[i%len(writes)])
	}
	for _, name := range names {
		body = fmt.Appendf(body, `{"op":"handle.put","key":%q,"claimant":"user:1"}`+"\n", name)
	}
	if atomic {
		return request.AtomicBatch(body)
	}
	return request.Batch(body)
}

// batchSizeCost is the cost of batches of one size. Index 0 of each array is for plain batches, index 1 for atomic
// batches.
type batchSizeCost struct {
	WritesPerBatch int                `json:"lines"`
	Elapsed        [2]latenciesMillis `json:"-"`
	CPU            [2]time.Duration   `json:"cpu_ns"` // total CPU time of all regions and their databases
}

// measureBatchSizeCosts measures the cost of plain and atomic batches of 4 and 100 writes, sent one at a time to the first
// region. The batches claim no unique names. The two kinds take turns in going first.
func measureBatchSizeCosts(ctx context.Context, w *experiment.World) ([]*batchSizeCost, error) {
	costs := []*batchSizeCost{{WritesPerBatch: 4}, {WritesPerBatch: 100}}
	for _, c := range costs {
		w.Logf("timing batches of %d lines", c.WritesPerBatch)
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
		for range 5 + 80/c.WritesPerBatch {
			prefix := fmt.Sprintf("cost:%d:%d:%d", c.WritesPerBatch, len(c.Elapsed[kind]), kind)
			if err := c.Elapsed[kind].timeRequest(w, w.Topology.RegionNames()[0], batchRequest(kind == 1, prefix, c.WritesPerBatch)); err != nil {
				return err
			}
		}
		_, err := w.AwaitReplication(ctx)
		return err
	})
	c.CPU[kind] += cpu
	return err
}

// nameClaimLatency is how long a client in ClientRegion takes to claim one handle (unique name) from each of OwnerRegions.
type nameClaimLatency struct {
	ClientRegion      string   `json:"region"`
	OwnerRegions      []string `json:"owners"`
	SingleClaimMillis float64  `json:"claim_ms"` // median latency of claiming one name, for the slowest owner region
	BatchMillis       float64  `json:"batch_ms"` // median latency of an atomic batch that claims one name from every owner region
}

// measureNameClaimLatencies measures the latency of claiming handles (unique names). It covers every combination of a client region
// with up to three owner regions, concurrently.
func measureNameClaimLatencies(ctx context.Context, w *experiment.World) (costs []*nameClaimLatency, err error) {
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
			c := &nameClaimLatency{ClientRegion: region}
			c.OwnerRegions = slices.DeleteFunc(slices.Clone(regions), func(r string) bool { return set>>slices.Index(regions, r)&1 == 0 })
			costs = append(costs, c)
			clients.Go(func() error { return c.measureRounds(ctx, w) })
		}
	}
	return costs, clients.Wait()
}

// measureRounds repeatedly times two ways of claiming one handle (unique name) from each owner region: with separate
// requests, and in one atomic batch with four other writes.
func (c *nameClaimLatency) measureRounds(ctx context.Context, w *experiment.World) error {
	claims, batches := make([]latenciesMillis, len(c.OwnerRegions)), latenciesMillis{}
	for turn := 0; turn < w.Int("turns") && ctx.Err() == nil; turn++ {
		prefix := fmt.Sprintf("cost:%s:%s:%d", c.ClientRegion, strings.Join(c.OwnerRegions, "-"), turn)
		var names []string
		for i, owner := range c.OwnerRegions {
			names = append(names, uniqueNameOwnedBy(w, owner, prefix+":batch"))
			if err := claims[i].timeRequest(w, c.ClientRegion, request.Claim(uniqueNameOwnedBy(w, owner, prefix+":claim"), "user:1")); err != nil {
				return err
			}
		}
		if err := batches.timeRequest(w, c.ClientRegion, batchRequest(true, prefix, 4, names...)); err != nil {
			return err
		}
	}
	c.SingleClaimMillis, c.BatchMillis = trend.SummariseBy(claims, latenciesMillis.median).Max, batches.median()
	return ctx.Err()
}

// uniqueNameOwnedBy returns a handle (unique name) that starts with prefix and falls into a shard of the region owner.
func uniqueNameOwnedBy(w *experiment.World, owner, prefix string) string {
	for i := 0; ; i++ {
		if name := fmt.Sprintf("%s:%d", prefix, i); w.Topology.Handles.Owner(name) == owner {
			return name
		}
	}
}
