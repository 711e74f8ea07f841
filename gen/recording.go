package gen

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/gen/history"
)

// SummaryFile is the name of the file that holds a run's Result, in the directory of its history.
const SummaryFile = "summary.json"

// Recording writes the operations of one or more load runs to a single history file. All the runs must use the same key
// prefix.
type Recording struct {
	history      *history.Writer
	sessionCount atomic.Int64 // number of client session IDs assigned so far, across all recorded load runs
}

// StartRecording creates an operation history in dir, for load runs that use the key prefix of cfg. It fails if dir already
// contains a history. It first stores the run's ID in the regions and reads their ledgers (write statistics) as a
// baseline. The caller must close the Recording.
func StartRecording(dir string, cfg Config) (*Recording, error) {
	header, err := prepareHistoryHeader(cfg.withDefaults())
	if err != nil {
		return nil, err
	}
	w, err := history.Create(dir, header)
	return &Recording{history: w}, err
}

// Run runs the given load and records its operations. It ends early if the history cannot be written. Several loads may
// run concurrently.
func (r *Recording) Run(ctx context.Context, l *Load) *Result {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-r.history.Failed():
			cancel()
		case <-ctx.Done():
		}
	}()
	n := len(l.sessions)
	l.history, l.firstSessionID = r.history, int(r.sessionCount.Add(int64(n)))-n
	return l.Run(ctx)
}

// Close finishes the history. An error means that the history is incomplete.
func (r *Recording) Close() error { return r.history.Close() }

// RunAndRecord is like Run, but also writes a history and the result to dir. If the load has run, the result is returned even
// with an error.
func (l *Load) RunAndRecord(ctx context.Context, dir string) (*Result, error) {
	r, err := StartRecording(dir, l.cfg)
	if err != nil {
		return nil, err
	}
	result := r.Run(ctx, l)
	return result, errors.Join(r.Close(), result.save(filepath.Join(dir, SummaryFile)))
}

// prepareHistoryHeader returns the header of a new history file. It stores a new run ID in the regions, and reads their ledgers
// (write statistics) as a baseline for the checker.
func prepareHistoryHeader(cfg Config) (h history.Header, err error) {
	if len(cfg.Regions) == 0 {
		return h, errors.New("a history needs the ledgers of the regions: record it with a topology, without -target")
	}
	h = history.Header{
		RunID: fmt.Sprintf("%d-%d", cfg.Workload.Seed, time.Now().UnixNano()),
		Seed:  cfg.Workload.Seed, KeyPrefix: cfg.Workload.KeyPrefix, Config: cfg, Machine: ThisMachine(),
		InitialLedgers: history.LedgersByRegion{},
	}
	regions, err := NewClients(cfg.Regions, max(cfg.Timeout, time.Minute)) // A ledger counts all rows.
	if err != nil {
		return h, err
	}
	defer regions.Close()
	if err := history.WriteRunMarker(regions, h.KeyPrefix, h.RunID); err != nil {
		return h, err
	}
	for _, r := range regions {
		if h.InitialLedgers[r.Name], err = history.ReadLedger(r); err != nil {
			return h, err
		}
	}
	h.StartedAt = time.Now()
	return h, nil
}
