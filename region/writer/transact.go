package writer

import (
	"context"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// task is a short function to run on the writer's goroutine.
type task struct {
	do   func(ctx context.Context) error
	done chan error // buffered, so that the writer never blocks on it
}

// Transact changes rows locally without writing a log entry, for garbage collection. It loads rows, calls the function
// change, and commits if that returns true. change also returns floor, the highest timestamp of the tombstones that it
// has removed.
//
// Transact returns how long it occupied the writer. Client writes wait meanwhile, so the caller must keep rows small
// and pause between calls. Only Config.RunInBackground may call Transact.
func (w *Writer) Transact(ctx context.Context, rows *state.Rows, change func(*state.Tx) (floor crdt.Stamp, commit bool)) (time.Duration, error) {
	t := &task{done: make(chan error, 1), do: func(ctx context.Context) error {
		if err := w.session.LoadReadSet(ctx, rows); err != nil {
			return err
		}
		tx := state.NewTx(w.cfg.Region, rows)
		if floor, commit := change(tx); commit {
			return w.commit(ctx, &store.Commit{Rows: rows, LedgerDelta: &tx.Ledger, MaxPurgedStamp: floor, FailIfLocked: true})
		}
		return nil
	}}
	select {
	case w.tasks <- t:
	case <-ctx.Done():
		return 0, ctx.Err()
	}
	begun := time.Now()
	err := <-t.done
	return time.Since(begun), err
}

// runTask runs a background task, and returns an error only if the writer must reconnect to the database. A failed SQL
// statement fails only the task, so that clients can write while garbage collection is stalled.
func (w *Writer) runTask(ctx context.Context, t *task) error {
	if !w.disk.fullSince.IsZero() {
		t.done <- errDiskFull
		return nil
	}
	err := withTxTimeout(ctx, t.do)
	t.done <- err
	switch {
	case store.IsDiskFull(err):
		w.noteDiskFull(err)
		w.publishState() // Announce the full disk, which makes the region ineligible as a leader.
	case !store.IsStatementError(err):
		return err
	}
	return nil
}
