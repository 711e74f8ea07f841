package scale

import (
	"bytes"
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/progress"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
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
	var lines, response bytes.Buffer
	for ; from <= to; from += rowsPerBatch {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		last := min(to, from+rowsPerBatch-1)
		lines.Reset()
		for key := from; key <= last; key++ {
			fmt.Fprintf(&lines, `{"op":"profile.put","key":"%d","value":0}`+"\n", key)
		}
		response.Reset()
		if _, err := region.Do(request.Batch(lines.Bytes()), &response); err != nil {
			return err
		}
		if n := bytes.Count(response.Bytes(), []byte(`"status":200`)); n != last-from+1 {
			return fmt.Errorf("%d of the rows %d to %d were written: %.200s", n, from, last, response.Bytes())
		}
		afterBatch()
	}
	return nil
}
