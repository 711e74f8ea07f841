package conflict

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/gen/workload"
)

// Config describes the pairs of writes and how they are sent.
type Config struct {
	Seed   uint64         `json:"seed"`
	Prefix string         `json:"prefix"` // prefix of every key
	Class  workload.Class `json:"class"`  // data type of the written records; one of workload.MergeableClasses
	Pairs  int            `json:"pairs"`

	// Rate is the number of write pairs sent per second. Defaults to 500.
	Rate float64 `json:"rate"`

	// Gap is the delay between the first and the second write of a pair. Zero sends both at once. The writes are
	// concurrent as long as the delay is below the one-way latency between their regions.
	Gap time.Duration `json:"gap_ns"`

	// Causal makes the second write wait until its region has applied the first, so that it overwrites the first
	// instead of conflicting with it.
	Causal bool `json:"seen"`

	// Regions are contacted directly, and every key is read from all of them.
	Regions []gen.Endpoint `json:"regions"`

	// Writers names the regions that may receive writes. Each pair of writes goes to two of them, chosen at random.
	// Defaults to all regions.
	Writers []string `json:"writers,omitempty"`

	// Wait is how long Check waits for the regions to converge. If it is zero, Check reads each key once.
	Wait time.Duration `json:"-"`

	// Progress receives a progress bar, if it is not nil.
	Progress io.Writer `json:"-"`
}

const (
	timeout            = 10 * time.Second
	maxPairsInFlight   = 4096
	maxConcurrentReads = 16
)

// Runner sends and checks one set of pairs of conflicting writes.
type Runner struct {
	cfg     Config
	clients []*client.Client // one client per region
	writers []int            // the regions that may receive writes, as indexes into cfg.Regions

	initialLedger    LedgerCounts // the regions' counts of overwritten writes when SendPairs began
	initialLedgerErr error        // error from reading initialLedger
}

// New validates cfg and returns a Runner. It sends no requests.
func New(cfg Config) (*Runner, error) {
	cfg.Rate = cmp.Or(cfg.Rate, 500)
	switch {
	case !slices.Contains(workload.Mergeable(), cfg.Class):
		return nil, fmt.Errorf("class: a %v has one owner, who refuses the second of two claims: there is no conflict to make", cfg.Class)
	case cfg.Pairs < 1:
		return nil, fmt.Errorf("pairs: %d: want at least 1", cfg.Pairs)
	case cfg.Rate <= 0:
		return nil, fmt.Errorf("rate: %v pairs/s: want more than 0", cfg.Rate)
	case cfg.Gap < 0 || cfg.Gap > 0 && cfg.Causal:
		return nil, fmt.Errorf("gap: %v: want 0 or more, and none when the second write is to see the first", cfg.Gap)
	}
	c := &Runner{cfg: cfg}
	if err := c.selectWriters(); err != nil {
		return nil, err
	}
	for _, r := range cfg.Regions {
		client, err := r.Client(timeout)
		if err != nil {
			return nil, err
		}
		c.clients = append(c.clients, client)
	}
	return c, nil
}

// selectWriters resolves the region names in cfg.WriterRegions to indexes into cfg.Regions.
func (c *Runner) selectWriters() error {
	for i, r := range c.cfg.Regions {
		if len(c.cfg.Writers) == 0 || slices.Contains(c.cfg.Writers, r.Name) {
			c.writers = append(c.writers, i)
		}
	}
	if named := len(c.cfg.Writers); named > 0 && named != len(c.writers) {
		return fmt.Errorf("writers: %v: not each is one of the regions", c.cfg.Writers)
	}
	if len(c.writers) < 2 {
		return fmt.Errorf("a pair needs 2 regions to write to, and there are %d", len(c.writers))
	}
	return nil
}

// Close closes the connections to the regions.
func (c *Runner) Close() {
	for _, client := range c.clients {
		client.Close()
	}
}
