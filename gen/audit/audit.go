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
	"github.com/pangea-db/pangea/gen/history"
)

// Config says what to compare with what.
type Config struct {
	History *history.History
	Regions []gen.Endpoint // asked directly, not through a router

	// Wait is how long the regions may take to become equal. The zero value gives them one
	// look.
	Wait time.Duration

	// Concurrency is how many keys are read at once. Defaults to 16.
	Concurrency int

	// Progress is where a progress bar goes. Defaults to nowhere.
	Progress io.Writer
}

const (
	timeout = 10 * time.Second
	pause   = 500 * time.Millisecond // between two looks at regions that are not equal
)

// reader asks the regions.
type reader struct {
	Config
	regions []history.Region
}

// Read returns what the regions hold, once they are equal. Its error says why nothing can be
// decided.
func Read(ctx context.Context, cfg Config) (*State, error) {
	cfg.Concurrency = cmp.Or(cfg.Concurrency, 16)
	switch {
	case len(cfg.History.Records) == 0:
		return nil, errors.New("there is nothing to check: the history has no operations")
	case len(cfg.Regions) == 0:
		return nil, errors.New("there is no region to read from")
	case cfg.Concurrency < 0:
		return nil, fmt.Errorf("concurrency: %d: want at least 1", cfg.Concurrency)
	}
	r := &reader{Config: cfg}
	var names []string
	for _, at := range cfg.Regions {
		c, err := at.Client(timeout)
		if err != nil {
			return nil, err
		}
		defer c.Close()
		r.regions, names = append(r.regions, history.Region{Name: at.Name, Client: c}), append(names, at.Name)
	}
	recorded := slices.Sorted(maps.Keys(cfg.History.Ledgers))
	if slices.Sort(names); !slices.Equal(names, recorded) {
		return nil, fmt.Errorf("the history is of regions %s, and the topology has %s: check it with the topology that it was recorded with",
			strings.Join(recorded, ", "), strings.Join(names, ", "))
	}
	return r.read(ctx)
}
