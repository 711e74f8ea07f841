// Package check verifies that each counter, in every region, equals the sum of the writes that the load generator sent
// (I9 conserved, I7 convergent). It serves runs without a recorded history; package audit checks recorded runs.
//
// Guarantees: the check passes only if each counter was read from each region, lies in its expected range, and is the
// same everywhere. A counter that looks wrong is reread until Config.ConvergenceTimeout has passed, because the last
// writes may still be replicating.
//
// If other runs wrote the same keys, their sums must be merged into Config.Tally, or the check fails spuriously.
package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
)

// Config holds the expected counter values and the regions to check.
type Config struct {
	Tally              *measure.CounterTally
	Regions            []gen.Endpoint // regions to read directly, not through a router
	ConvergenceTimeout time.Duration  // how long to keep rereading counters with unexpected values; 0 reads them once
	Concurrency        int            // maximum number of counters read concurrently; defaults to 16
	Progress           io.Writer      // receives a progress bar, if not nil
}

// pollInterval is the pause before wrong counters are read again.
const pollInterval = 500 * time.Millisecond

// Run reads every counter from every region. Wrong counters are listed in the report, not returned as an error.
func Run(ctx context.Context, cfg Config) (*Report, error) {
	cfg.Concurrency = cmp.Or(cfg.Concurrency, 16)
	switch {
	case len(cfg.Tally.Counters) == 0:
		return nil, errors.New("there is nothing to check: no run wrote a counter")
	case len(cfg.Regions) == 0:
		return nil, errors.New("there is no region to read from")
	case cfg.Concurrency < 1:
		return nil, fmt.Errorf("concurrency: %d: want at least 1", cfg.Concurrency)
	}
	clients, err := gen.NewClients(cfg.Regions, 10*time.Second)
	if err != nil {
		return nil, err
	}
	defer clients.Close()
	start := time.Now()
	report := &Report{Tally: cfg.Tally, RegionCount: len(cfg.Regions), CheckedCounters: len(cfg.Tally.Counters)}
	for pending := slices.Sorted(maps.Keys(cfg.Tally.Counters)); ; pending = report.wrongKeys() {
		found, err := cfg.readCounters(ctx, clients, pending)
		if err != nil {
			return nil, err
		}
		report.WrongCounters = nil
		for _, c := range found {
			if c.DescribeProblem() != "" {
				report.WrongCounters = append(report.WrongCounters, c)
			}
		}
		if report.Elapsed = time.Since(start); len(report.WrongCounters) == 0 || report.Elapsed >= cfg.ConvergenceTimeout {
			return report, nil
		}
		poll.Sleep(ctx, pollInterval)
	}
}

// readCounters reads the counters with the given keys from all regions.
func (cfg Config) readCounters(ctx context.Context, clients []*client.Client, keys []string) ([]CounterResult, error) {
	counters := make([]CounterResult, len(keys))
	return counters, gen.ForEachWithProgress(ctx, cfg.Progress, "counters read", cfg.Concurrency, keys, func(i int, key string) error {
		counters[i].Key = key
		counters[i].ExpectedMin, counters[i].ExpectedMax = cfg.Tally.Counters[key].ExpectedRange()
		for _, c := range clients {
			v := RegionValue{Region: c.Name}
			v.Value, v.Err = readCounter(c, key)
			counters[i].RegionValues = append(counters[i].RegionValues, v)
		}
		return nil
	})
}

func readCounter(c *client.Client, key string) (int64, error) {
	response, err := c.Call(request.Read("counter", key))
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(string(response.Value), 10, 64)
}
