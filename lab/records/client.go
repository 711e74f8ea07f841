package records

import (
	"context"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/load"
)

func (t *experimentRun) sendRequest(r request.Request) (request.Response, error) {
	return t.Regions[t.Topology.RegionNames()[0]].Call(r)
}

// sendBatches sends n writes in batches of the given size. writeJSON returns the i-th write.
func (t *experimentRun) sendBatches(ctx context.Context, n, size int, writeJSON func(i int) string) error {
	count := func(writes int) { t.BatchedWriteCount += uint64(writes) }
	return load.SendBatches(ctx, t.Regions[t.Topology.RegionNames()[0]], n, size, writeJSON, count)
}

// populate sends n writes and waits until all regions have applied them.
func (t *experimentRun) populate(ctx context.Context, n int, writeJSON func(i int) string) error {
	const part = 100_000 // wait for replication after this many writes, so that peers keep up
	for from := 0; from < n; from += part {
		t.Logf("writing %d of %d", from, n)
		if err := t.sendBatches(ctx, min(part, n-from), 1000, func(i int) string { return writeJSON(from + i) }); err != nil {
			return err
		}
		if _, err := t.AwaitReplication(ctx); err != nil {
			return err
		}
	}
	return nil
}
