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

// Transact changes rows without a log entry, and returns how long that occupied the writer. It reads rows, calls
// change, and commits if change returns true. floor is the highest stamp of a tombstone that change has dropped.
// Clients wait meanwhile, so the caller must bound the rows and pause between calls. Only Config.Background may call
// Transact.
func (w *Writer) Transact(ctx context.Context, rows *state.Rows, change func(*state.Tx) (floor crdt.Stamp, commit bool)) (time.Duration, error) {
	t := &task{done: make(chan error, 1), do: func(ctx context.Context) error {
		if err := w.session.Fill(ctx, rows); err != nil {
			return err
		}
		tx := state.NewTx(w.cfg.Region, rows)
		if floor, commit := change(tx); commit {
			return w.commit(ctx, &store.Commit{Rows: rows, Account: &tx.Ledger, Floor: floor, NoWait: true})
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

// runTask runs t, and returns an error if the session must end. A failed statement fails only the task, so that clients
// can write while garbage collection is stalled.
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
		w.publishState() // The region is no longer eligible to lead handles.
	case !store.IsStatementError(err):
		return err
	}
	return nil
}
