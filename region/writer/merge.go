package writer

import (
	"context"
	"maps"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/trace"
)

// mergeRemoteEntries stores the entries received from peers, and applies the stored entries whose dependencies are satisfied, in one
// transaction of about maxRows. It returns the applied rows. An error makes the writer reconnect to the database.
func (w *Writer) mergeRemoteEntries(ctx context.Context, maxRows int) (rows int, err error) {
	a := w.takeDeliveries()
	err = w.commitMerge(ctx, &a, maxRows)
	return rowsOfEntries(a.toApply...), w.finishMerge(ctx, a, err)
}

// finishMerge passes err, the outcome of a merge, to the callers of Deliver. It pauses merging if the database refused
// the transaction. It returns an error only if the writer must reconnect.
func (w *Writer) finishMerge(ctx context.Context, a mergeBatch, err error) error {
	w.finishDeliveries(a, err)
	switch {
	case store.IsDiskFull(err):
		w.noteDiskFull(err)
	case store.IsLockTimeout(err):
		w.pauseMerging("merging is paused: another session locks a table of the log", err)
	case store.IsStatementError(err):
		// The author's database accepted this entry, so the fault is local. The entry must not be skipped (I5), so
		// pause merging. Local writes continue.
		w.pauseMerging("merging is paused: the database refuses an entry of a peer", err)
	default:
		return err
	}
	return w.reloadFromDatabase(ctx) // The entries queued in memory were not stored, and must be discarded.
}

// commitMerge stores the batch's newly received entries, and applies the next entries whose dependencies are satisfied,
// in one transaction.
func (w *Writer) commitMerge(ctx context.Context, a *mergeBatch, maxRows int) (err error) {
	defer func() { w.noteMergeError(*a, err) }()
	start := time.Now()
	if err := w.refillUnappliedQueues(ctx); err != nil {
		return err
	}
	a.toApply = w.selectEntriesToApply(maxRows)
	if a.empty() {
		return nil
	}
	tx, c, err := w.readRowsAndApplyEntries(ctx, *a)
	if err == nil && len(tx.Ledger.Conflicts) > 0 && !w.mayAppend() {
		// This merge allocates IDs for conflict records. A rolled-back database could reuse IDs, so check for a
		// rollback.
		if err = w.stepRecovery(ctx, recovery.WriteWaiting); err == nil && !w.mayAppend() {
			w.scheduler.Suspend(schedule.Merges, time.Now().Add(w.tickInterval())) // Retry after the next tick, which may unblock the log by starting a new epoch.
			w.mayHaveEntriesToApply, a.toApply = true, nil
			_, c, err = w.readRowsAndApplyEntries(ctx, *a)
		}
	}
	if err != nil || a.empty() {
		return err
	}
	if err := w.commit(ctx, c, a.toApply...); err != nil {
		return err
	}
	w.recordMergeSuccess(*a, start)
	return nil
}

// noteMergeError notifies the tracker if a non-empty batch of peers' entries has failed to merge.
func (w *Writer) noteMergeError(a mergeBatch, err error) {
	if err != nil && !a.empty() {
		w.tracker.RecordMergeFailure(lastPositions(a.toStore), lastPositions(a.toApply), err)
	}
}

// lastPositions returns, for each log, the highest sequence number among the given entries, which must be in order.
func lastPositions(entries []*region.Entry) crdt.Vector {
	last := crdt.Vector{}
	for _, e := range entries {
		last[e.Origin] = e.Seq
	}
	return last
}

// txContext returns the committed state on which the next transaction builds.
func (w *Writer) txContext() state.TxContext {
	view := w.tracker.View()
	return state.TxContext{
		Now: view.MedianClockTime(), ClockUncertainty: view.ClockUncertainty(),
		Applied: w.applied, Stable: w.session.UnsyncedLogsStableUpTo(), Format: w.session.Head().MaxAppliedFormat,
		GenerationsEnabled: view.AllPeersSupportFormat(format.Generation), MaxPurgedRowsPerTx: w.cfg.MaxRowsDroppedPerTx,
	}
}

// readRows reads the rows that the entries of a and the writes touch. Some of them are needed only if a record expires,
// so a second query reads those once the expiries are known.
func (w *Writer) readRows(ctx context.Context, a mergeBatch, writes []groupedWrite) (*state.Rows, error) {
	rows := state.NewRows()
	rows.Context = w.txContext()
	rows.ReserveFields(countFields(a.toApply, writes))
	for _, e := range a.toApply {
		rows.AddEntryReads(e)
	}
	for i := range writes {
		rows.AddWriteReads(writes[i].write)
	}
	if err := w.session.LoadReadSet(ctx, rows); err != nil {
		return nil, err
	}
	again := rows.AddLostRecordReads()
	for i := range writes {
		again = rows.AddExpiryReads(writes[i].write) || again
	}
	if !again {
		return rows, nil
	}
	return rows, w.session.LoadReadSet(ctx, rows)
}

// countFields returns how many fields of prefs the entries and writes change.
func countFields(entries []*region.Entry, writes []groupedWrite) (n int) {
	for _, e := range entries {
		for i := range e.Events {
			if e.Events[i].Kind == region.PrefSet {
				n++
			}
		}
	}
	for i := range writes {
		n += len(writes[i].write.Fields)
	}
	return n
}

func (w *Writer) readRowsAndApplyEntries(ctx context.Context, a mergeBatch) (*state.Tx, *store.Commit, error) {
	rows, err := w.readRows(ctx, a, nil)
	if err != nil {
		return nil, nil, err
	}
	rows.IsBulk = w.isBulkMerge(a)
	tx, c := w.applyEntries(rows, a)
	return tx, c, nil
}

// applyEntries applies the batch's entries in memory to rows, which must already be loaded. It returns the in-memory
// transaction and the changes to write to the database.
func (w *Writer) applyEntries(rows *state.Rows, a mergeBatch) (*state.Tx, *store.Commit) {
	pendingProgress := maps.Clone(a.progress)
	tx := state.NewTx(w.cfg.Region, rows)
	tx.Pins = w.session.PinnedPrefixes()
	tx.ApplyEntries(a.toApply...)
	for _, e := range a.toApply {
		p := w.progressOfLog(e.Origin, pendingProgress)
		p.Applied, p.Ordinal = e.Seq, e.LastOrdinal()
		pendingProgress[e.Origin] = p
	}
	return tx, &store.Commit{ReceivedEntries: a.toStore, Positions: pendingProgress, Rows: rows, LedgerDelta: &tx.Ledger}
}

// recordMergeSuccess logs a committed batch of peers' entries, and updates the metrics.
func (w *Writer) recordMergeSuccess(a mergeBatch, start time.Time) {
	now := w.cfg.Now()
	for _, e := range a.toApply {
		trace.LogEntryStage(w.cfg.Logger, e.Traced, region.EntryMerged, e.Origin, e.Seq)
		w.metrics.countApplied(e, now, w.tracker.View().ClockOffset(e.Origin.Region))
	}
	w.metrics.mergeTx.observe(len(a.toApply), time.Since(start))
	if w.mergePauseReason != "" && !w.tracker.View().MergeIsFailing() {
		w.cfg.Logger.Info("merging has resumed")
		w.mergePauseReason = ""
	}
}

// pauseMerging stops merging for a second, and logs the reason if it has changed.
func (w *Writer) pauseMerging(why string, err error) {
	w.scheduler.Suspend(schedule.Merges, time.Now().Add(time.Second))
	if w.mergePauseReason != why {
		w.cfg.Logger.Error(why, "err", err)
	}
	w.mergePauseReason = why
}
