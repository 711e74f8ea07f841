package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/gen/history"
)

// Config names the history to check and the regions whose state is compared with it.
type Config struct {
	History *history.History
	Regions []gen.Endpoint // the regions to read directly, not through a router

	// ConvergenceTimeout is how long the regions may take to converge. If it is zero, the regions are compared only
	// once.
	ConvergenceTimeout time.Duration

	// Concurrency is how many keys are read at once. Defaults to 16.
	Concurrency int

	// Progress receives a progress bar. If it is nil, no bar is drawn.
	Progress io.Writer
}

const (
	requestTimeout = 10 * time.Second
	pollInterval   = 500 * time.Millisecond // the delay between two comparisons of regions that have not converged
)

// stateReader reads the final state of the regions.
type stateReader struct {
	Config
	regions client.Group
}

// ReadFinalState waits until the regions have converged and returns their state. An error means that the history cannot be
// checked.
func ReadFinalState(ctx context.Context, cfg Config) (*FinalState, error) {
	cfg.Concurrency = cmp.Or(cfg.Concurrency, 16)
	switch {
	case len(cfg.History.Records) == 0:
		return nil, errors.New("there is nothing to check: the history has no operations")
	case len(cfg.Regions) == 0:
		return nil, errors.New("there is no region to read from")
	case cfg.Concurrency < 0:
		return nil, fmt.Errorf("concurrency: %d: want at least 1", cfg.Concurrency)
	}
	regions, err := gen.NewClients(cfg.Regions, max(requestTimeout, cfg.ConvergenceTimeout))
	if err != nil {
		return nil, err
	}
	defer regions.Close()
	r := &stateReader{Config: cfg, regions: regions}
	names := regions.Names()
	recorded := slices.Sorted(maps.Keys(cfg.History.InitialLedgers))
	if slices.Sort(names); !slices.Equal(names, recorded) {
		return nil, fmt.Errorf("the history is of regions %s, and the topology has %s: check it with the topology that it was recorded with",
			strings.Join(recorded, ", "), strings.Join(names, ", "))
	}
	return r.read(ctx)
}
