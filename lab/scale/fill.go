package scale

import (
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/progress"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/meter"
)

// rowsPerBatch is the number of rows that populate writes per request.
const rowsPerBatch = 1000

// populate writes the keys 1 to n, divided evenly among the regions, and waits for replication.
func populate(ctx context.Context, w *experiment.World, n int) error {
	if n == 0 {
		return nil
	}
	bar := progress.Start(w.Out(), "thousand rows written", (n+rowsPerBatch-1)/rowsPerBatch)
	defer bar.End()
	filling, one := errgroup.WithContext(ctx)
	names := w.Topology.RegionNames()
	for i, name := range names {
		from, to := 1+i*n/len(names), (i+1)*n/len(names)
		filling.Go(func() error { return putRange(one, w.Regions[name], from, to, bar.Step) })
	}
	if err := filling.Wait(); err != nil {
		return err
	}
	_, err := meter.AwaitReplication(ctx, w.Regions) // no timeout: replicating millions of rows is slow
	return err
}

// putRange writes the keys in the inclusive range [from, to] in batches.
func putRange(ctx context.Context, region *client.Client, from, to int, afterBatch func()) error {
	put := func(i int) string { return fmt.Sprintf(`{"op":"profile.put","key":"%d","value":0}`, from+i) }
	return load.SendBatches(ctx, region, to-from+1, rowsPerBatch, put, func(int) { afterBatch() })
}
