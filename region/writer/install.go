package writer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/snapshot"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

const (
	installBatchRows  = 5000    // the number of a snapshot's rows that are written at once
	installBatchBytes = 4 << 20 // the bytes of a snapshot's unapplied entries that are written at once
)

// installRequest is a snapshot to install, and the channel that receives the outcome.
type installRequest struct {
	ctx      context.Context
	snapshot *snapshot.Reader
	done     chan error
}

// InstallSnapshot merges another region's snapshot into this region's state and advances the positions, in one
// transaction. Nothing else is written meanwhile. After an error the snapshot is either installed whole or not at all.
func (w *Writer) InstallSnapshot(ctx context.Context, s *snapshot.Reader) error {
	j := &installRequest{ctx: ctx, snapshot: s, done: make(chan error, 1)}
	select {
	case w.snapshotInstalls <- j:
	case <-ctx.Done():
		return ctx.Err()
	}
	return <-j.done
}

// runInstall installs one snapshot on the writer's goroutine. A returned error makes the writer reconnect to the
// database.
func (w *Writer) runInstall(ctx context.Context, j *installRequest) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(j.ctx, cancel)()
	w.queues.refuseWrites()
	if err := w.prepareInstall(ctx); err != nil {
		j.done <- err
		return err
	}
	err := w.store.Snapshot(ctx, func(ours Snapshot) error { return w.mergeSnapshot(ctx, ours, j.snapshot) })
	alive := context.WithoutCancel(ctx)
	if err != nil {
		broken := w.session.Ping(alive)
		if errors.Is(err, store.ErrUnknownOutcome) {
			broken = err // Reconnect, and find out from the database whether the snapshot was committed.
		}
		if broken != nil {
			w.tracker.MarkCommitInDoubt()
		}
		j.done <- err
		return broken
	}
	err = w.reloadFromDatabase(alive) // Reload before responding, so that the caller of InstallSnapshot sees the new positions.
	j.done <- err
	return err
}

// prepareInstall does what the next tick would do too late. An emptied database must begin its new epoch first, because a
// snapshot cannot add entries to the current log.
func (w *Writer) prepareInstall(ctx context.Context) error {
	return withTxTimeout(ctx, func(ctx context.Context) error {
		if err := w.stepRecovery(ctx, recovery.Tick); err != nil {
			return err
		}
		return w.enablePacking(ctx)
	})
}

func (w *Writer) mergeSnapshot(ctx context.Context, ours Snapshot, theirs *snapshot.Reader) error {
	logs, err := w.logProgressAfterInstall(ctx, ours.Header, theirs.Header)
	if err != nil {
		return err
	}
	tx, err := w.session.BeginInstall(ctx)
	if err != nil {
		return err
	}
	defer func() { // The rollback has no effect after a commit.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
		defer cancel()
		tx.Rollback(ctx)
	}()
	counts, err := w.installRows(ctx, tx, ours, theirs)
	if err != nil {
		return err
	}
	if err := w.installUnappliedEntries(ctx, tx, theirs); err != nil {
		return err
	}
	if err := tx.Commit(ctx, logs, max(w.session.Head().MaxPurgedStamp, theirs.Header.StampFloor)); err != nil {
		return err
	}
	for i := range counts { // The metrics get these only after the commit.
		w.metrics.countLedgerDelta(&counts[i])
	}
	return nil
}

// installRows merges the rows of both snapshots into tx, and returns the counts of lost writes. It merges one batch
// while the database writes the previous one.
func (w *Writer) installRows(ctx context.Context, tx SnapshotInstallTx, ours Snapshot, theirs *snapshot.Reader) (counts []state.LedgerDelta, err error) {
	writing := new(errgroup.Group)
	err = state.Join(w.cfg.Region,
		state.JoinInput{Vector: ours.Header.Vector(), Rows: ours.Rows, Format: ours.Header.AppliedFormat(), Now: w.tracker.View().MedianClockTime()},
		state.JoinInput{Vector: theirs.Header.Vector(), Rows: w.withoutPinnedRows(theirs.Rows()), Format: theirs.Header.AppliedFormat()},
		installBatchRows, func(rows *state.Rows, account *state.LedgerDelta) error {
			if err := writing.Wait(); err != nil {
				return err
			}
			account.DropErasedConflicts(&w.activeErasures)
			counts = append(counts, state.LedgerDelta{EventCounts: account.EventCounts, LostRecordClasses: account.LostRecordClasses})
			w.detectLostEscrowAccounts(rows)
			writing = new(errgroup.Group)
			writing.Go(func() error { return tx.WriteRows(ctx, rows, account) })
			return nil
		})
	return counts, cmp.Or(writing.Wait(), err)
}

// logProgressAfterInstall returns the progress of each log after the snapshot is installed.
func (w *Writer) logProgressAfterInstall(ctx context.Context, ours, theirs region.SnapshotHeader) (map[crdt.Origin]region.LogProgress, error) {
	logs := map[crdt.Origin]region.LogProgress{}
	own := w.session.Head().Origin
	for log, p := range theirs.Logs {
		if err := w.checkSameHistory(ctx, log, ours.Logs[log], p); err != nil {
			return nil, err
		}
		joined, err := store.MergeLogProgress(log, ours.Logs[log], p)
		switch {
		case err != nil:
			return nil, err
		case log != own:
			logs[log] = joined
		case p.Stored > ours.Logs[own].Stored:
			return nil, fmt.Errorf("%s has entry %d of this region's log, which ends at %d", theirs.Donor, p.Stored, ours.Logs[own].Stored)
		}
	}
	return logs, nil
}

// checkSameHistory returns region.ErrFork if a snapshot's copy of log is shorter than the local copy, but is not a
// prefix of it (I14).
func (w *Writer) checkSameHistory(ctx context.Context, log crdt.Origin, ours, theirs region.LogProgress) error {
	if theirs.Stored == 0 || theirs.Stored >= ours.Stored {
		return nil
	}
	sum, known, err := w.checksumAt(ctx, log, theirs.Stored)
	if err != nil || !known || sum == theirs.Checksum {
		return err
	}
	return fmt.Errorf("%w: %s up to %d has checksum %s here and %s there", region.ErrFork, log, theirs.Stored, sum, theirs.Checksum)
}

// installUnappliedEntries stores the snapshot's unapplied log entries that this region lacks. They must continue the
// checksum chain of the local log (I14).
func (w *Writer) installUnappliedEntries(ctx context.Context, tx SnapshotInstallTx, theirs *snapshot.Reader) error {
	var (
		last  = map[crdt.Origin]*region.Entry{}
		batch []*region.Entry
		bytes int
	)
	for e, err := range theirs.UnappliedEntries() {
		if err != nil {
			return err
		}
		ours, end, before := w.session.Positions()[e.Origin], theirs.Header.Logs[e.Origin], last[e.Origin]
		if before != nil && !e.ExtendsChecksumChain(before.Checksum) ||
			e.Seq == ours.Stored+1 && !e.ExtendsChecksumChain(ours.Checksum) ||
			e.Seq == end.Stored && e.Checksum != end.Checksum {
			return forkError(e, ours)
		}
		last[e.Origin] = e
		if e.Seq <= ours.Stored {
			continue
		}
		batch, bytes = append(batch, e), bytes+len(e.Payload)
		if bytes >= installBatchBytes {
			if err := tx.StoreEntries(ctx, batch); err != nil {
				return err
			}
			batch, bytes = nil, 0
		}
	}
	return tx.StoreEntries(ctx, batch)
}
