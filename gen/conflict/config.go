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
	Seed      uint64             `json:"seed"`
	KeyPrefix string             `json:"prefix"` // prefix of every key
	Class     workload.DataClass `json:"class"`  // data type of the written records; one of workload.MergeableClasses
	PairCount int                `json:"pairs"`

	// PairsPerSecond is the number of write pairs sent per second. Defaults to 500.
	PairsPerSecond float64 `json:"rate"`

	// SecondWriteDelay is the delay between the first and the second write of a pair. Zero sends both at once. The writes are
	// concurrent as long as the delay is below the one-way latency between their regions.
	SecondWriteDelay time.Duration `json:"gap_ns"`

	// CausallyOrdered makes the second write wait until its region has applied the first, so that it overwrites the first
	// instead of conflicting with it.
	CausallyOrdered bool `json:"seen"`

	// Regions are contacted directly, and every key is read from all of them.
	Regions []gen.Endpoint `json:"regions"`

	// WriterRegions names the regions that may receive writes. Each pair of writes goes to two of them, chosen at random.
	// Defaults to all regions.
	WriterRegions []string `json:"writers,omitempty"`

	// ConvergenceTimeout is how long Check waits for the regions to converge. If it is zero, Check reads each key once.
	ConvergenceTimeout time.Duration `json:"-"`

	// Progress receives a progress bar, if it is not nil.
	Progress io.Writer `json:"-"`
}

const (
	requestTimeout     = 10 * time.Second
	maxPairsInFlight   = 4096
	maxConcurrentReads = 16
)

// Runner sends and checks one set of pairs of conflicting writes.
type Runner struct {
	cfg                 Config
	clients             client.Group // one client per region
	writerRegionIndexes []int        // the regions that may receive writes, as indexes into cfg.Regions

	initialOverwrites    OverwriteCounts // the regions' counts of overwritten writes when SendPairs began
	initialOverwritesErr error           // error from reading initialOverwrites
}

// New validates cfg and returns a Runner. It sends no requests.
func New(cfg Config) (*Runner, error) {
	cfg.PairsPerSecond = cmp.Or(cfg.PairsPerSecond, 500)
	switch {
	case !slices.Contains(workload.MergeableClasses(), cfg.Class):
		return nil, fmt.Errorf("class: a %v has one owner, who refuses the second of two claims: there is no conflict to make", cfg.Class)
	case cfg.PairCount < 1:
		return nil, fmt.Errorf("pairs: %d: want at least 1", cfg.PairCount)
	case cfg.PairsPerSecond <= 0:
		return nil, fmt.Errorf("rate: %v pairs/s: want more than 0", cfg.PairsPerSecond)
	case cfg.SecondWriteDelay < 0 || cfg.SecondWriteDelay > 0 && cfg.CausallyOrdered:
		return nil, fmt.Errorf("gap: %v: want 0 or more, and none when the second write is to see the first", cfg.SecondWriteDelay)
	}
	clients, err := gen.NewClients(cfg.Regions, requestTimeout)
	if err != nil {
		return nil, err
	}
	c := &Runner{cfg: cfg, clients: clients}
	if err := c.selectWriterRegions(); err != nil {
		return nil, err
	}
	return c, nil
}

// selectWriterRegions resolves the region names in cfg.WriterRegions to indexes into cfg.Regions.
func (c *Runner) selectWriterRegions() error {
	for i, r := range c.cfg.Regions {
		if len(c.cfg.WriterRegions) == 0 || slices.Contains(c.cfg.WriterRegions, r.Name) {
			c.writerRegionIndexes = append(c.writerRegionIndexes, i)
		}
	}
	if named := len(c.cfg.WriterRegions); named > 0 && named != len(c.writerRegionIndexes) {
		return fmt.Errorf("writers: %v: not each is one of the regions", c.cfg.WriterRegions)
	}
	if len(c.writerRegionIndexes) < 2 {
		return fmt.Errorf("a pair needs 2 regions to write to, and there are %d", len(c.writerRegionIndexes))
	}
	return nil
}

// Close closes the connections to the regions.
func (c *Runner) Close() { c.clients.Close() }
