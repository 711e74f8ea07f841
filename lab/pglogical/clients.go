package pglogical

import (
	"cmp"
	"context"
	"math"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/lab/load"
)

const (
	// latencyLimit is the p99 below which the highest rate is sought.
	latencyLimit = 15 * time.Millisecond
	// bisectionSteps is the number of further client counts that this search tries.
	bisectionSteps = 2
	// batchClients is the default number of clients per region that send batches.
	batchClients = 4
	// pauseBeforeBatches is how long a region keeps its slices of batches short after a single write.
	pauseBeforeBatches = 3 * time.Second
)

// measureClosedLoop warms a system up, and measures single writes and then batches.
func (t *benchmark) measureClosedLoop(ctx context.Context, r turn) error {
	l := load.Load{Operation: load.Mixed, RowsPerRequest: 1, Connections: 16, Seed: t.Int("seed"), Duration: t.results.Duration, UniformKeys: t.results.UniformKeys}
	if _, err := r.startLoad(ctx, l.WithRate(0, 2*time.Second)).Wait(); err != nil {
		return err
	}
	if err := awaitReplication(ctx, r, t.BaseTopology().RegionNames()); err != nil {
		return err
	}
	if err := t.measureClientCounts(ctx, r, l); err != nil {
		return err
	}
	if !poll.Sleep(ctx, pauseBeforeBatches) {
		return ctx.Err()
	}
	l.Operation, l.RowsPerRequest, l.Connections = load.Put, t.results.RowsPerBatch, cmp.Or(t.Int("clients"), batchClients)
	m, err := t.measure(ctx, r, l)
	if err != nil {
		return err
	}
	t.results.Rounds = append(t.results.Rounds, m)
	m.DifferingKeys, err = r.countDifferingKeys(ctx)
	return err
}

// measureClientCounts measures l at each client count, and then bisects between the counts for the latencyLimit.
func (t *benchmark) measureClientCounts(ctx context.Context, r turn, l load.Load) error {
	counts := []int{1, 4, 16, 64}
	if only := t.Int("clients"); only > 0 {
		counts = []int{only}
	}
	var tried []*measurement
	for i := range len(counts) + bisectionSteps {
		if i < len(counts) {
			l.Connections = counts[i]
		} else if l.Connections, l.Duration = nextClientCount(tried), t.Duration("search"); l.Connections == 0 {
			break
		}
		m, err := t.measure(ctx, r, l)
		if err != nil {
			return err
		}
		tried = append(tried, m)
	}
	t.results.Rounds = append(t.results.Rounds, tried[:len(counts)]...)
	t.results.Search = append(t.results.Search, tried[len(counts):]...)
	return nil
}

// withinLatencyLimit reports whether the p99 was below the limit, no write failed, and no backlog remained.
func (m *measurement) withinLatencyLimit() bool {
	return m.P99 < latencyLimit && m.Failed == 0 && m.DrainedInTime()
}

// nextClientCount returns the geometric mean of the highest client count within the latencyLimit and the next higher
// count that was tried. It returns 0 if either is missing, or if they are adjacent.
func nextClientCount(tried []*measurement) int {
	low, high := 0, 0
	for _, m := range tried {
		if m.withinLatencyLimit() {
			low = max(low, m.Load.Connections)
		}
	}
	for _, m := range tried {
		if n := m.Load.Connections; n > low && (high == 0 || n < high) {
			high = n
		}
	}
	if high-low < 2 {
		return 0
	}
	return int(math.Round(math.Sqrt(float64(low * high))))
}
