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

// SummaryFile is the result of a run, in the folder of its history.
const SummaryFile = "summary.json"

// Recording is the history of every operation of one or several loads, whose keys have the
// same prefix.
type Recording struct {
	history  *history.Writer
	sessions atomic.Int64 // of the loads so far
}

// Record begins the history of a load, and of others like it, in dir, which has none yet. The
// regions are marked, and their books read, before that. Whoever gets a Recording must Close it.
func Record(dir string, cfg Config) (*Recording, error) {
	header, err := newHeader(cfg.withDefaults())
	if err != nil {
		return nil, err
	}
	w, err := history.Create(dir, header)
	return &Recording{history: w}, err
}

// Run is Load.Run, recorded. It ends early if the history cannot be written. Loads may run side
// by side.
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
	l.history, l.firstSession = r.history, int(r.sessions.Add(int64(n)))-n
	return l.Run(ctx)
}

// Close ends the history. Its error means that it is not whole.
func (r *Recording) Close() error { return r.history.Close() }

// Record is Run that leaves a history of every operation in dir, and the result. An error comes
// with the result of what was sent, if anything was.
func (l *Load) Record(ctx context.Context, dir string) (*Result, error) {
	r, err := Record(dir, l.cfg)
	if err != nil {
		return nil, err
	}
	result := r.Run(ctx, l)
	return result, errors.Join(r.Close(), result.save(filepath.Join(dir, SummaryFile)))
}

// newHeader prepares the stack for a history, and says what that is of.
func newHeader(cfg Config) (h history.Header, err error) {
	if len(cfg.Regions) == 0 {
		return h, errors.New("a history needs the books of the regions: record it with a topology, without -target")
	}
	h = history.Header{
		Run:  fmt.Sprintf("%d-%d", cfg.Workload.Seed, time.Now().UnixNano()),
		Seed: cfg.Workload.Seed, Prefix: cfg.Workload.Prefix, Config: cfg, Machine: ThisMachine(),
		Ledgers: history.Ledgers{},
	}
	var regions []history.Region
	for _, r := range cfg.Regions {
		c, err := r.Client(cfg.Timeout)
		if err != nil {
			return h, err
		}
		defer c.Close()
		regions = append(regions, history.Region{Name: r.Name, Client: c})
	}
	if err := history.LeaveMark(regions, h.Prefix, h.Run); err != nil {
		return h, err
	}
	for _, r := range regions {
		if h.Ledgers[r.Name], err = history.ReadLedger(r); err != nil {
			return h, err
		}
	}
	h.Started = time.Now()
	return h, nil
}
