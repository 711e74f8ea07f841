package gc

import (
	"context"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/state"
)

const (
	// transactionTime is how long a transaction of a job should take.
	transactionTime = 4 * time.Millisecond
	// A transaction changes from minRows to maxRows rows: as many as there is time for.
	minRows, maxRows = 200, 4000
	// pageRows is how many rows a job reads at once to find records or to count its backlog.
	pageRows = 500
)

// budget limits the transactions of all jobs together to a quarter of the writer's time.
type budget struct {
	lock   chan struct{} // holds a value during a transaction; a Mutex would stop a simulated clock
	freeAt time.Time     // the earliest start of the next one
}

// worker is the part of a job that runs transactions. It adapts their size to transactionTime.
type worker struct {
	*Collector
	rows    int           // how many rows the next transaction may change
	writing time.Duration // how long the transactions of this step took, including the waits for the budget
}

func (c *Collector) worker() worker { return worker{Collector: c, rows: minRows} }

// transact has the writer read rows, call change, and commit. change returns the highest stamp of a tombstone that it has dropped,
// and about how many rows it has changed.
func (w *worker) transact(ctx context.Context, rows *state.Rows, change func(*state.Cycle) (floor crdt.Stamp, changes int)) error {
	begun := time.Now()
	select {
	case w.budget.lock <- struct{}{}:
		defer func() { <-w.budget.lock }()
	case <-ctx.Done():
		return ctx.Err()
	}
	sleep(ctx, time.Until(w.budget.freeAt))
	changes := 0
	took, err := w.Writer.Transact(ctx, rows, func(cycle *state.Cycle) (floor crdt.Stamp, commit bool) {
		floor, changes = change(cycle)
		return floor, changes > 0
	})
	w.budget.freeAt = time.Now().Add(min(3*took, maxPause))
	w.writing += time.Since(begun)
	switch {
	case took > transactionTime:
		w.rows = max(w.rows*3/4, minRows)
	case took < transactionTime*3/4 && changes >= w.rows/2:
		w.rows = min(w.rows*5/4, maxRows)
	}
	return err
}

// more returns the result of a step after which the round goes on. found is how many items the step has worked on.
func (w *worker) more(left Progress, found int) Progress {
	left.More, left.Backlog = true, left.Backlog+found
	left.writing, w.writing = w.writing, 0
	return left
}
