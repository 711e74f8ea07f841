package writer

import (
	"context"
	"maps"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/trace"
)

// merge stores what was delivered, and applies stored entries whose dependencies are applied, in one
// transaction. An error means that the session cannot go on.
func (w *Writer) merge(ctx context.Context) error {
	a := w.admit()
	return w.endMerge(ctx, a, w.mergeRun(ctx, a))
}

// endMerge answers for a merge that ended with err. It returns an error if the session cannot go on.
func (w *Writer) endMerge(ctx context.Context, a arrivals, err error) error {
	w.answer(a, err)
	switch {
	case store.NoRoom(err):
		w.ranOut(err)
	case store.Busy(err):
		w.pauseMerging("merging is paused: another session locks a table of the log", err)
	case store.Failed(err):
		// The entry passed at its origin, so this database has other rules, or a fault. Local writes must
		// go on, and the entry must not be skipped (I5).
		w.pauseMerging("merging is paused: the database refuses an entry of a peer", err)
	default:
		return err
	}
	return w.load(ctx) // the queued entries are not stored
}

// mergeRun commits a with the next run of entries to apply.
func (w *Writer) mergeRun(ctx context.Context, a arrivals) (err error) {
	defer func() { w.noteMerge(a, err) }()
	start := time.Now()
	if err := w.refill(ctx); err != nil {
		return err
	}
	a.run = w.schedule(w.cfg.MaxRun)
	if a.empty() {
		return nil
	}
	cycle, c, err := w.fillAndApply(ctx, a)
	if err == nil && len(cycle.Account.Conflicts) > 0 && !w.mayAppend() {
		// Conflicts are numbered in the own log: another copy of this region may have used the numbers.
		if err = w.stepRecovery(ctx, recovery.WriteWaiting); err == nil && !w.mayAppend() {
			w.more, w.mergeAt = true, time.Now().Add(w.tickEvery()) // the tick, which may end the log, comes first
			a.run = nil
			_, c, err = w.fillAndApply(ctx, a)
		}
	}
	if err != nil || a.empty() {
		return err
	}
	if err := w.commit(ctx, c, a.run...); err != nil {
		return err
	}
	w.merged(a, start)
	return nil
}

// noteMerge tells the tracker if a merge has failed.
func (w *Writer) noteMerge(a arrivals, err error) {
	if err != nil && !a.empty() {
		w.tracker.MergeFailed(ends(a.fresh), ends(a.run), err)
	}
}

// ends returns the last of the entries of each log.
func ends(entries []*region.Entry) crdt.Vector {
	last := crdt.Vector{}
	for _, e := range entries {
		last[e.Origin] = e.Seq
	}
	return last
}

// basis is that of the next cycle.
func (w *Writer) basis() state.Basis {
	return state.Basis{
		Applied: w.applied, Stable: w.session.StableUnmet(), Format: w.session.Head().Format,
		Generations: w.tracker.Look().AllRead(format.Generation), MaxDropped: w.cfg.MaxDropped,
	}
}

// rowsOf returns the rows that a.run touches, not filled.
func (w *Writer) rowsOf(a arrivals) *state.Rows {
	rows := state.NewRows()
	rows.Basis = w.basis()
	for _, e := range a.run {
		rows.WantEntry(e)
	}
	return rows
}

func (w *Writer) fillAndApply(ctx context.Context, a arrivals) (*state.Cycle, *store.Commit, error) {
	rows := w.rowsOf(a)
	if err := w.session.Fill(ctx, rows); err != nil {
		return nil, nil, err
	}
	cycle, c := w.apply(rows, a)
	return cycle, c, nil
}

// apply applies a.run to rows that are filled.
func (w *Writer) apply(rows *state.Rows, a arrivals) (*state.Cycle, *store.Commit) {
	moved := maps.Clone(a.moved)
	cycle := state.NewCycle(w.cfg.Region, rows)
	cycle.Pins = w.session.Pins()
	for _, e := range a.run {
		cycle.ApplyEntry(e)
		p := w.progress(e.Origin, moved)
		p.Applied, p.Ordinal = e.Seq, e.LastOrdinal()
		moved[e.Origin] = p
	}
	return cycle, &store.Commit{Inbox: a.fresh, Positions: moved, Rows: rows, Account: &cycle.Account}
}

// merged records that a is committed.
func (w *Writer) merged(a arrivals, start time.Time) {
	now := w.cfg.Now()
	for _, e := range a.run {
		trace.Follow(w.cfg.Logger, e.Traced, region.Merged, e.Origin, e.Seq)
		w.metrics.applied(e, now, w.tracker.Look().ClockOffset(e.Origin.Region))
	}
	w.metrics.observe(w.metrics.merge, len(a.run), time.Since(start))
	w.paceMerges(max(events(a.run), events(a.fresh)), start)
	if w.paused != "" && !w.tracker.Look().MergeFails() {
		w.cfg.Logger.Info("merging has resumed")
		w.paused = ""
	}
}

// pauseMerging stops merging for a second, and logs a new reason.
func (w *Writer) pauseMerging(why string, err error) {
	w.mergeAt = time.Now().Add(time.Second)
	if w.paused != why {
		w.cfg.Logger.Error(why, "err", err)
	}
	w.paused = why
}
