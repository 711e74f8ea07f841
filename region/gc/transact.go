package gc

import (
	"context"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region/state"
)

const (
	// targetTxDuration is how long one garbage collection transaction should take.
	targetTxDuration = 4 * time.Millisecond
	// The number of rows per transaction adapts between minRowsPerTx and maxRowsPerTx to match targetTxDuration.
	minRowsPerTx, maxRowsPerTx = 200, 4000
	// rowsPerScanPage is how many rows a job reads at once to find records or to count its backlog.
	rowsPerScanPage = 500
)

// writerTimeBudget limits the transactions of all jobs together to a quarter of the writer's time.
type writerTimeBudget struct {
	lock     chan struct{} // a semaphore held during a transaction; not a Mutex, because waiting on one would stall the fake clock in simulation tests
	nextTxAt time.Time     // the earliest time at which the next transaction may start
}

// txRunner runs the transactions of one job, and adapts their size to targetTxDuration.
type txRunner struct {
	*Collector
	rowLimit      int           // how many rows the next transaction may change
	minRowLimit   int           // the lowest value of rowLimit
	throttledTime time.Duration // the time that the current step has spent in transactions, including the waits that throttle them
}

func (c *Collector) newTxRunner() txRunner {
	return txRunner{Collector: c, rowLimit: minRowsPerTx, minRowLimit: minRowsPerTx}
}

// transact loads rows, calls change, and commits, in one throttled transaction. change returns the highest timestamp of
// the tombstones that it dropped, and the approximate number of changed rows.
func (w *txRunner) transact(ctx context.Context, rows *state.Rows, change func(*state.Tx) (maxDroppedStamp crdt.Stamp, changes int)) error {
	if rows.Len() == 0 && rows.IndexChange == nil {
		return nil
	}
	begun := time.Now()
	select {
	case w.writerTimeBudget.lock <- struct{}{}:
		defer func() { <-w.writerTimeBudget.lock }()
	case <-ctx.Done():
		return ctx.Err()
	}
	poll.Sleep(ctx, time.Until(w.writerTimeBudget.nextTxAt))
	changes := 0
	took, err := w.Writer.Transact(ctx, rows, func(tx *state.Tx) (maxDroppedStamp crdt.Stamp, commit bool) {
		maxDroppedStamp, changes = change(tx)
		return maxDroppedStamp, changes > 0
	})
	w.writerTimeBudget.nextTxAt = time.Now().Add(min(3*took, maxStepPause))
	w.throttledTime += time.Since(begun)
	switch {
	case took > targetTxDuration:
		w.rowLimit = max(w.rowLimit*3/4, w.minRowLimit)
	case took < targetTxDuration*3/4 && changes >= w.rowLimit/2:
		w.rowLimit = min(w.rowLimit*5/4, maxRowsPerTx)
	}
	return err
}

// progressWithMoreSteps adds extraItems to the backlog, and returns a Progress that requests another step.
func (w *txRunner) progressWithMoreSteps(backlog Progress, extraItems int) Progress {
	backlog.HasMoreSteps, backlog.Backlog = true, backlog.Backlog+extraItems
	backlog.throttledTime, w.throttledTime = w.throttledTime, 0
	return backlog
}
