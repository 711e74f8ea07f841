package writer

import (
	"context"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// task is a transaction of the garbage collector or of an index build.
type task struct {
	rows   *state.Rows
	change func(*state.Tx) (floor crdt.Stamp, commit bool)

	took      time.Duration
	nextSlice schedule.Budget
	err       error
}

// Transact changes rows locally without writing a log entry. It loads rows, calls the function change, and commits if
// that returns true. change also returns floor, the highest timestamp of the tombstones that it has removed.
//
// Requests wait meanwhile, so the caller must size its transactions by the results: took is the time of this one beyond
// the fixed cost of a commit, and nextSlice is the budget of the next. Only Config.RunInBackground may call Transact.
func (w *Writer) Transact(ctx context.Context, rows *state.Rows, change func(*state.Tx) (floor crdt.Stamp, commit bool)) (took time.Duration, nextSlice schedule.Budget, err error) {
	r := &request{kind: schedule.Garbage, task: &task{rows: rows, change: change}, done: make(chan struct{}), admittedAt: time.Now()}
	if rows.IndexChange != nil && !rows.IndexChange.Build.Done {
		r.kind = schedule.IndexBuilds
	}
	if w.store.Prefetch(ctx, true, rows.Accesses); ctx.Err() != nil {
		return 0, schedule.Budget{}, ctx.Err()
	}
	w.queues.push(r)
	<-r.done // The end of the session fails a task that is still queued.
	return r.task.took, r.task.nextSlice, r.task.err
}

// runTask runs the task of r. A returned error makes the writer reconnect to the database.
func (w *Writer) runTask(ctx context.Context, r *request) (broken error) {
	defer close(r.done)
	t, done := r.task, schedule.Transaction{Kind: r.kind, Start: time.Now()}
	w.recordQueueTime(r.kind, done.Start.Sub(r.admittedAt))
	t.err, broken = w.runMaintenance(ctx, func(ctx context.Context) (err error) {
		done.Committed, err = w.commitTask(ctx, t)
		return err
	})
	t.took, t.nextSlice = w.recordTransaction(done), w.scheduler.Budget(r.kind, time.Now())
	return broken
}

// runMaintenance calls do, and returns its error as failure. broken is set only if the writer must reconnect to the
// database. A failed SQL statement does not require that, so that clients can write while maintenance is stalled.
func (w *Writer) runMaintenance(ctx context.Context, do func(context.Context) error) (failure, broken error) {
	if !w.disk.fullSince.IsZero() {
		return w.disk.refusal, nil
	}
	switch failure = withTxTimeout(ctx, do); {
	case store.IsDiskFull(failure):
		w.noteDiskFull(failure)
		w.publishState() // Announce the full disk, which makes the region ineligible as a leader.
	case !store.IsStatementError(failure):
		broken = failure
	}
	return failure, broken
}

func (w *Writer) commitTask(ctx context.Context, t *task) (committed bool, err error) {
	if err := w.session.LoadReadSet(ctx, t.rows); err != nil {
		return false, err
	}
	tx := state.NewTx(w.cfg.Region, t.rows)
	floor, commit := t.change(tx)
	if commit {
		err = w.commit(ctx, &store.Commit{Rows: t.rows, LedgerDelta: &tx.Ledger, MaxPurgedStamp: floor, FailIfLocked: true})
	}
	return commit && err == nil, err
}
