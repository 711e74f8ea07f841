package writer

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/trace"
)

// commit writes the changes c in one database transaction. merged lists the peers' entries that the changes apply. The
// tracker, the change feed and the shipper are notified only afterwards, so that no client or peer learns of an entry
// that is not durable (I1).
func (w *Writer) commit(ctx context.Context, c *store.Commit, merged ...*region.Entry) error {
	if len(c.LocalEntries) > 0 && !w.mayAppend() {
		return fmt.Errorf("invariant I14 is broken: entry %d would be appended to a log that is %s: %w", c.LocalEntries[0].Seq, w.ownLogRecovery.State, recovery.ErrInvariant)
	}
	if err := checkPositions(c.Positions); err != nil {
		return err
	}
	c.LedgerDelta.DropErasedConflicts(&w.activeErasures)
	if err := w.session.Commit(ctx, c); err != nil {
		return err
	}
	w.updateActiveErasures(c)
	w.noteWriteSucceeded()
	w.metrics.countLedgerDelta(c.LedgerDelta)
	w.cfg.OnCommit(c.Rows)
	w.purgedTextDeletions.Add(c.Rows)
	w.markEscrowAccountInUse(c.LocalEntries...)
	w.detectLostEscrowAccounts(c.Rows)
	w.refreshAppliedVector()
	merged = append(merged, c.LocalEntries...)
	w.recordEntryDeps(merged...)
	if e := c.LastLocalEntry(); e != nil && !e.NoClientWaiting {
		w.lastEntryNeedingAck = region.Position{Origin: e.Origin, Seq: e.Seq}
	}
	if len(c.LocalEntries) > 1 {
		w.tracker.RecordChecksums(c.LocalEntries)
	}
	w.publishState(c.ReceivedEntries...)
	w.cfg.PublishApplied(w.applied, merged)
	// Send the entry to peers only after the tracker has recorded it. Otherwise a peer could acknowledge an entry that
	// the tracker does not know, and that would look like a rollback of this database.
	for _, e := range c.LocalEntries {
		if !e.Traced { // Entries with traced requests are logged by logCommitted instead.
			trace.LogEntryStage(w.cfg.Logger, false, region.EntryCommitted, e.Origin, e.Seq)
		}
		w.sendToShipper(region.EncodedEntry{Seq: e.Seq, Payload: e.Payload, EntryHints: e.EntryHints, MayShipLater: w.mayShipLater(e)})
	}
	return nil
}

// refreshAppliedVector rebuilds w.applied from the session. It allocates a new vector, because other goroutines share the old
// one.
func (w *Writer) refreshAppliedVector() {
	head, positions := w.session.Head(), w.session.Positions()
	w.applied = make(crdt.Vector, len(positions)+1)
	w.applied[head.Origin] = head.Seq
	for log, p := range positions {
		w.applied[log] = p.Applied
	}
}

// publishState passes the database's committed state to the tracker. newlyStored lists the peers' entries in the last
// commit. It triggers a rollback check if a stored entry depends on a missing entry of this region, or belongs to a
// later epoch of it (I14).
func (w *Writer) publishState(newlyStored ...*region.Entry) {
	head, positions := w.session.Head(), w.session.Positions()
	n := len(positions) + 1
	stored, ordinals, sums := make(crdt.Vector, n), make(crdt.Vector, n), make(map[crdt.Origin]region.Checksum, n)
	stored[head.Origin], ordinals[head.Origin] = head.Seq, head.Ordinal
	for log, p := range positions {
		stored[log], ordinals[log], sums[log] = p.Stored, p.Ordinal, p.Checksum
	}
	waiting := w.pruneUnappliedQueues()
	missingDeps := w.missingDeps(stored)
	if missingDeps[head.Origin] > head.Seq || w.highestStoredEpoch() > head.Origin.Epoch {
		w.noteRecoveryEvent(recovery.RollbackHinted, w.session)
	}
	w.updateStockRisk()
	state := w.ownLogRecovery.State
	w.tracker.RecordCommit(&position.LocalState{
		Origin: head.Origin, EscrowAccount: w.session.EscrowAccount().Name, Head: head.LogHead, Stored: stored, Applied: w.applied, AppliedEventCounts: ordinals, Checksums: sums,
		BlockedLogs: waiting, MissingDeps: missingDeps, LogsAwaitingDeps: w.load.logsAwaitingDeps, EntryDepsByRegion: w.entryDepsByRegion, World: w.session.Membership(),
		OwnLogState: state, RollbackSuspicion: w.ownLogRecovery.RollbackSuspicion, InitialSyncDone: w.session.SyncedWithPeers() && !state.StreamUnchecked() && !state.RollbackDetected(),
		DiskFull: !w.disk.fullSince.IsZero(), NewestAppliedFormat: head.MaxAppliedFormat,
		MayDelayReport: len(newlyStored) > 0 && !slices.ContainsFunc(newlyStored, func(e *region.Entry) bool { return !e.NoClientWaiting }),
		ReadOnly:       w.session.IsReadOnly(), AwaitsReadConfirmation: w.awaitsReadConfirmation,
		StockAtRiskSince:    w.stockAtRiskSince,
		LastEntryNeedingAck: w.lastEntryNeedingAck,
	})
}

// recordEntryDeps remembers the dependencies of the first applied entry of each region's latest log. A version vector
// that includes the entry can omit those dependencies, and so stay short.
func (w *Writer) recordEntryDeps(applied ...*region.Entry) {
	for _, e := range applied {
		if w.cfg.IgnoreDeps || e.Origin.Epoch <= w.entryDepsByRegion[e.Origin.Region].Position.Origin.Epoch {
			continue
		}
		deps := crdt.Vector{}
		for log, seq := range e.Deps {
			deps[log] = min(seq, w.applied[log]) // Some dependencies may be permanently lost.
		}
		w.entryDepsByRegion = maps.Clone(w.entryDepsByRegion) // Copy on write, because other goroutines read the old map.
		w.entryDepsByRegion[e.Origin.Region] = position.EntryDeps{Position: region.Position{Origin: e.Origin, Seq: e.Seq}, Deps: deps}
	}
}

// loadEntryDeps reads the dependencies of each region's last applied entry, which are used to shorten version vectors. It
// ignores errors, because their only effect is longer vectors.
func (w *Writer) loadEntryDeps(ctx context.Context) {
	w.entryDepsByRegion = map[string]position.EntryDeps{}
	last := map[string]crdt.Origin{}
	for log, seq := range w.applied {
		if seq > 0 && log.Epoch > last[log.Region].Epoch {
			last[log.Region] = log
		}
	}
	for _, log := range last {
		if e, known, err := w.session.ReadLogEntry(ctx, log, w.applied[log]); known && err == nil {
			w.recordEntryDeps(e)
		}
	}
}

// mayShipLater reports whether the shipper may delay e, to publish it together with later entries. Only profiles and
// prefs are delayed, because destroyed disks lose what is not shipped. For stock, the stream is also the evidence that a
// restored database lacks a sale (I18).
func (w *Writer) mayShipLater(e *region.Entry) bool {
	for i := range e.Events {
		if class := e.Events[i].Class(); class != region.Profile && class != region.Prefs {
			return false
		}
	}
	return e.NoClientWaiting && !w.tracker.View().PeerAwaitsEntries()
}

// sendToShipper passes an entry to the shipper without blocking. A shipper that is behind reads the entry from the outbox
// instead.
func (w *Writer) sendToShipper(r region.EncodedEntry) {
	select {
	case w.committedEntries <- r:
	default:
	}
}

// resolveInDoubtCommit finds out whether a commit interrupted by a lost connection took effect, and notifies its
// callers (I1). The old session cannot commit later, because the new session holds the writer's lock.
func (w *Writer) resolveInDoubtCommit() {
	g := w.inDoubtGroup
	if g == nil {
		return
	}
	wrote, err := w.session.WasCommitted(g.inDoubtEntries[len(g.inDoubtEntries)-1], g.headBeforeCommit)
	switch {
	case err != nil:
		g.fail(fmt.Errorf("%w: %w", region.ErrUnknownOutcome, err))
	case wrote:
		g.logCommitted(g.inDoubtEntries)
		g.sendResults()
	default:
		g.fail(fmt.Errorf("%w: the connection broke before the commit", region.ErrUnavailable))
	}
	w.inDoubtGroup = nil
}
