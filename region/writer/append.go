package writer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// appendWrites commits queued client writes as one log entry, and returns their number. The log must first pass the
// rollback check (I14). If alsoMerge is true, the same transaction merges entries received from peers.
func (w *Writer) appendWrites(ctx context.Context, alsoMerge bool) (writes int, err error) {
	if !w.mayAppend() {
		if err := w.stepRecovery(ctx, recovery.WriteWaiting); err != nil {
			return 0, err
		}
	}
	if !w.mayAppend() {
		w.refuseWrites()
		return 0, nil
	}
	if err := w.stepRecovery(ctx, recovery.Appending); err != nil || !w.mayAppend() {
		return 0, err
	}
	g := w.formCommitGroup()
	if len(g.writes) == 0 {
		return 0, nil
	}
	if alsoMerge {
		g.piggybackedMerge = w.takeDeliveries()
		g.piggybackedMerge.toApply = w.selectEntriesToApply(maxPiggybackedEvents)
	}
	return len(g.writes), w.appendGroup(ctx, g)
}

// appendGroup commits the group of writes g, and sends the results to their callers. A returned error makes the writer
// reconnect to the database.
func (w *Writer) appendGroup(ctx context.Context, g *commitGroup) error {
	start := time.Now()
	if start.Before(w.disk.retryAt) {
		g.fail(errDiskFull)
		return nil
	}
	if !w.mayAppend() { // On a retry, entries merged since the first attempt may have revealed a rollback.
		g.fail(region.ErrUnavailable)
		return nil
	}
	c, err := w.planCommit(ctx, g)
	if err == nil && c != nil {
		if c.LocalEntry != nil {
			c.LocalEntry.NoClientWaiting = g.needsNoPeerAck()
			w.markTraced(g, c.LocalEntry)
		}
		if err = w.commit(ctx, c, g.piggybackedMerge.toApply...); err == nil {
			g.logCommitted(c.LocalEntry)
		}
	}
	if !g.piggybackedMerge.empty() && store.IsStatementError(err) {
		return w.retryWritesAndMergeSeparately(ctx, g, err)
	}
	w.noteMergeError(g.piggybackedMerge, err)
	w.finishDeliveries(g.piggybackedMerge, err)
	if err != nil {
		return w.handleGroupError(ctx, g, c, err)
	}
	if !g.piggybackedMerge.empty() {
		w.recordMergeSuccess(g.piggybackedMerge, start)
	}
	w.pacer.expect(g.numRequests())
	g.sendResults()
	w.metrics.localTx.observe(len(g.writes), time.Since(start))
	return nil
}

// handleGroupError handles a failure to plan or commit a group of writes. If the commit's outcome is unknown, the
// writer looks it up after reconnecting. If the database rejected the data, the writes are retried one by one.
func (w *Writer) handleGroupError(ctx context.Context, g *commitGroup, c *store.Commit, err error) error {
	switch {
	case errors.Is(err, store.ErrUnknownOutcome) && c.LocalEntry != nil:
		g.inDoubtEntry, g.headBeforeCommit, w.inDoubtGroup = c.LocalEntry, w.session.Head(), g
		return err
	case store.IsDiskFull(err):
		w.noteDiskFull(err)
		w.publishState() // Announce the full disk, which makes the region ineligible as a leader.
		g.fail(errDiskFull)
	case store.IsDataError(err) && len(g.writes) > 1:
		return w.retryWritesOneByOne(ctx, g)
	case store.IsDataError(err):
		g.fail(fmt.Errorf("%w: %w", region.ErrRejected, err))
	default:
		g.fail(store.WrapAsNothingWritten(err))
		if !store.IsLockTimeout(err) && !store.IsStatementDenied(err) {
			return err
		}
	}
	return nil
}

// retryWritesAndMergeSeparately handles a failed transaction that combined local writes with peers' entries. Either part may have
// caused the error, so each is retried in its own transaction. The peers' entries are not retried after a lock timeout
// or on a full disk.
func (w *Writer) retryWritesAndMergeSeparately(ctx context.Context, g *commitGroup, err error) error {
	with := g.piggybackedMerge
	g.piggybackedMerge = mergeBatch{}
	if !store.IsLockTimeout(err) && !store.IsDiskFull(err) {
		err = w.commitMerge(ctx, with)
	}
	if err := w.finishMerge(ctx, with, err); err != nil {
		g.fail(store.WrapAsNothingWritten(err))
		return err
	}
	return w.appendGroup(ctx, g)
}

// retryWritesOneByOne commits the writes of a refused group one by one, so that only the write that caused the error fails.
func (w *Writer) retryWritesOneByOne(ctx context.Context, g *commitGroup) error {
	for i := range g.writes {
		if err := w.appendGroup(ctx, &commitGroup{writes: g.writes[i : i+1]}); err != nil {
			rest := &commitGroup{writes: g.writes[i+1:]}
			rest.fail(store.WrapAsNothingWritten(err))
			return err
		}
	}
	return nil
}

// planCommit prepares a group commit in memory. It applies the peers' entries and then the local writes to the affected
// rows, and builds a log entry from the writes. It returns nil if there is nothing to commit.
func (w *Writer) planCommit(ctx context.Context, g *commitGroup) (*store.Commit, error) {
	rows, err := w.readRows(ctx, g.piggybackedMerge, g.writes)
	if err != nil {
		return nil, err
	}
	tx, c := w.applyEntries(rows, g.piggybackedMerge)
	head := w.session.Head()
	p := state.NewPlan(tx, region.Entry{
		Origin: head.Origin, Seq: head.Seq + 1, Deps: w.appliedVectorAfter(c.Positions),
		FirstOrdinal: head.Ordinal + 1, CommittedAt: w.cfg.Now().Truncate(time.Microsecond),
	}, head.MaxPurgedStamp, w.cfg.Clock)
	p.Entry.Events = make([]region.Event, 0, len(g.writes))
	view := w.tracker.View()
	p.ActiveErasures = w.activeErasures
	p.EscrowAccounts, p.PurgedTextDeletions = view.EscrowAccounts(), &w.purgedTextDeletions
	p.EscrowAccounts.Own = w.session.EscrowAccount().Name
	for i := range g.writes {
		if w.planWrite(p, view, &g.writes[i]); errors.Is(g.writes[i].err, state.ErrPartialBatch) {
			return nil, g.writes[i].err
		}
	}
	remembered := g.setResultVectors(p)
	if len(p.Entry.Events) > 0 {
		p.Entry.Encode(nil, head.Checksum)
		c.LocalEntry = &p.Entry
	} else if !remembered && g.piggybackedMerge.empty() {
		return nil, nil
	}
	return c, nil
}

// appliedVectorAfter returns the region's applied vector as it will be once pendingProgress is committed.
func (w *Writer) appliedVectorAfter(pendingProgress map[crdt.Origin]region.LogProgress) crdt.Vector {
	if len(pendingProgress) == 0 {
		return w.applied
	}
	applied := w.applied.Clone()
	for log, p := range pendingProgress {
		applied[log] = p.Applied
	}
	return applied
}

// planWrite adds one client write to the transaction plan p. It checks again that the write is permitted, because that
// may have changed while the write was queued.
func (w *Writer) planWrite(p *state.Plan, view position.View, m *groupedWrite) {
	if m.err = w.checkPermitted(view, m.write); m.err != nil {
		return
	}
	m.result, m.err = p.PlanWrite(m.write)
	write, err := m.write, &m.err
	if refusal, ok := errors.AsType[*region.BatchLineError](m.err); ok {
		write, err = &m.write.BatchWrites[refusal.Line], &refusal.Err
	}
	if _, later := errors.AsType[*region.RetryLaterError](*err); later && write.Class() == region.Text && p.Entry.Deps.Covers(view.WithoutLostEntries(write.BaseVersion)) {
		*err = text.ErrSeen // The edit's base version includes permanently lost entries, so a retry cannot succeed.
	}
}
