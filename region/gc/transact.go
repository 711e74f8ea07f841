package gc

import (
	"context"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/state"
)

const (
	// A job changes between minRowsPerTx and maxRowsPerTx rows in a transaction, as the writer's slices allow.
	minRowsPerTx, initialRowsPerTx, maxRowsPerTx = 50, 200, 4000
	// rowsPerScanPage is how many rows a job reads at once to find records or to count its backlog.
	rowsPerScanPage = 500
)

// txRunner runs the transactions of one job, and fits their size to the writer's slices.
type txRunner struct {
	*Collector
	rowLimit    int // how many rows the next transaction may change
	rowCost     schedule.RowCost
	changedRows int // by the current step
}

func (c *Collector) newTxRunner() txRunner {
	return txRunner{Collector: c, rowLimit: initialRowsPerTx}
}

// transact loads rows, calls change, and commits, in one transaction. change returns the highest timestamp of the
// tombstones that it dropped, and the approximate number of changed rows.
func (w *txRunner) transact(ctx context.Context, rows *state.Rows, change func(*state.Tx) (maxDroppedStamp crdt.Stamp, changes int)) error {
	if rows.Len() == 0 && rows.IndexChange == nil {
		return nil
	}
	changes := 0
	took, nextSlice, err := w.Writer.Transact(ctx, rows, func(tx *state.Tx) (maxDroppedStamp crdt.Stamp, commit bool) {
		maxDroppedStamp, changes = change(tx)
		return maxDroppedStamp, changes > 0
	})
	w.rowCost.Observe(changes, took)
	// After a small transaction the next may come much later, when requests have returned.
	w.rowLimit = max(minRowsPerTx, min(nextSlice.Rows(w.rowCost), max(4*changes, initialRowsPerTx), maxRowsPerTx))
	w.changedRows += changes
	return err
}

// progressWithMoreSteps adds extraItems to the backlog, and returns a Progress that requests another step.
func (w *txRunner) progressWithMoreSteps(backlog Progress, extraItems int) Progress {
	backlog.HasMoreSteps, backlog.Backlog = true, backlog.Backlog+extraItems
	backlog.changedRows, w.changedRows = w.changedRows, 0
	return backlog
}
