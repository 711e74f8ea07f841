package writer

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/store"
)

// recoveryInput returns the input of the recovery state machine for an event in session s.
func (w *Writer) recoveryInput(event recovery.LogEvent, s Session, view position.View) recovery.LogInput {
	head, members := s.Head(), s.Membership().Regions
	in := recovery.LogInput{
		Event: event, StoredFlags: storedRecoveryFlags(s), Session: s.ID(), LastWriterSession: s.PreviousSessionID(),
		Progress: recovery.CommitPosition{Epoch: head.Origin.Epoch, CommitCount: head.CommitCount}, UnsyncedEpoch: head.Origin.Unsynced(),
		RegionLeaving: view.WhyLeaving() != "", WasRemoved: len(members) > 0 && !slices.Contains(members, w.cfg.Region),
		CaughtUp: view.CaughtUpSinceOpen(), DiskFull: !w.disk.fullSince.IsZero(), StreamID: w.cfg.StreamID(), StoredStreamID: s.StreamID(),
	}
	if s.DatabaseMoved() {
		in.MoveReason = s.DatabaseMismatchReason()
	} else {
		in.Rollback.Reason = s.DatabaseMismatchReason()
	}
	return in
}

func storedRecoveryFlags(s Session) recovery.PersistedFlags {
	return recovery.PersistedFlags{Suspicion: s.RollbackSuspicion(), EscrowVerified: s.EscrowAccount().BalanceVerified, Synced: s.SyncedWithPeers()}
}

// noteRecoveryEvent passes an event to the recovery state machine, and returns the actions without performing them.
// Callers may ignore the actions, except those of SessionOpened.
func (w *Writer) noteRecoveryEvent(event recovery.LogEvent, s Session) (a recovery.WriterActions) {
	w.ownLogRecovery, a = w.ownLogRecovery.Step(w.recoveryInput(event, s, w.tracker.View()))
	return a
}

// stepRecovery steps the recovery state machine and performs its actions. After an error, the next tick repeats them.
func (w *Writer) stepRecovery(ctx context.Context, event recovery.LogEvent) (err error) {
	var stream recovery.StreamCheck
	verifies := event == recovery.Tick || event == recovery.WriteWaiting
	if head := w.session.Head(); verifies && w.ownLogRecovery.State.StreamUnchecked() {
		stream = w.cfg.CheckStream(ctx, head.Origin, head.LogHead)
	}
	if stream.Unreadable { // Consecutive checks must not add up to the session's idle timeout.
		if err := w.session.Ping(ctx); err != nil {
			return err
		}
	}
	view := w.tracker.View()
	in := w.recoveryInput(event, w.session, view)
	if verifies {
		in.Stream, in.Peers = stream, view.PeerSurveyOfOwnLog()
		in.Rollback, err = w.findRollback(ctx, in.Peers.Records)
		if err != nil && stream.Reason == "" && !w.ownLogRecovery.State.RollbackDetected() { // Ignore the query's error if a rollback is already known, so that the rollback is still handled.
			return err
		}
	}
	next, actions := w.ownLogRecovery.Step(in)
	if err := w.enterRecoveryState(ctx, next, actions); err != nil || actions.NewEpochReason == "" {
		return err
	}
	return w.beginEpoch(ctx, actions, view.PeerSurveyOfOwnLog())
}

// enterRecoveryState moves the recovery state machine to the state next. It stores the recovery flags first, so that the region
// never acts on a state that a crash could undo. The exception is a detected rollback: it takes effect in memory first,
// so that a failed database write cannot hide it.
func (w *Writer) enterRecoveryState(ctx context.Context, next recovery.LogMachine, a recovery.WriterActions) error {
	if a.StoreRollbackSuspicion {
		w.ownLogRecovery = next
		if a.Flags.Suspicion == region.SuspectRollback {
			w.tracker.RegisterAllPeers()
		}
		if err := w.session.SetRollbackSuspicion(ctx, a.Flags.Suspicion); err != nil {
			return err
		}
		w.publishState()
	}
	stored := storedRecoveryFlags(w.session)
	if err := storeFlagIfChanged(ctx, w.session.SetEscrowVerified, stored.EscrowVerified, a.Flags.EscrowVerified); err != nil {
		return err
	}
	if err := storeFlagIfChanged(ctx, w.session.SetSyncedWithPeers, stored.Synced, a.Flags.Synced); err != nil {
		return err
	}
	if err := w.storeIdentities(ctx, a); err != nil {
		return err
	}
	changed := next.State != w.ownLogRecovery.State || a.AdoptDatabase || stored.Synced != w.session.SyncedWithPeers()
	w.ownLogRecovery = next
	if changed {
		w.publishState()
	}
	return nil
}

// storeIdentities stores the ID of a new stream and the identity of a moved database. It must run after the flags are
// stored, because the next process trusts them if both match.
func (w *Writer) storeIdentities(ctx context.Context, a recovery.WriterActions) error {
	if a.StoreStreamID {
		if err := w.session.SetStreamID(ctx, w.cfg.StreamID()); err != nil {
			return err
		}
	}
	if !a.AdoptDatabase {
		return nil
	}
	w.cfg.Logger.Info("the database has moved, and has every commit of this process", "change", w.session.DatabaseMismatchReason())
	return w.session.AdoptDatabase(ctx)
}

// storeFlagIfChanged calls set if value differs from stored. A flag may safely stay false, so failing to set it to true
// on a full disk is not an error. The next tick tries again.
func storeFlagIfChanged(ctx context.Context, set func(context.Context, bool) error, stored, value bool) error {
	if stored == value {
		return nil
	}
	if err := set(ctx, value); !value || !store.IsDiskFull(err) {
		return err
	}
	return nil
}

// mayAppend reports whether this process may append to the region's log, that is, whether the next sequence number is
// known to be unused (I14).
func (w *Writer) mayAppend() bool { return w.ownLogRecovery.State.Permits(recovery.MayAppendToLog) }

// detectProcessPause makes the writer check its log against the peers again after a long pause of this process. Another
// process may have taken over the region and appended to the log meanwhile.
func (w *Writer) detectProcessPause() {
	now := time.Now()
	if took := now.Sub(w.lastStepAt); took > position.ReportTimeout && !w.lastStepAt.IsZero() && w.mayAppend() {
		w.cfg.Logger.Warn("a transaction or a pause of this process took too long; writes may be refused until the peers have reported", "took", took.Round(time.Millisecond))
		w.noteRecoveryEvent(recovery.WriterPaused, w.session)
		w.publishState()
	}
	w.lastStepAt = now
}

// checkPositions returns recovery.ErrInvariant if a log is applied further than it is stored.
func checkPositions(positions map[crdt.Origin]region.LogProgress) error {
	for log, p := range positions {
		if p.Applied > p.Stored {
			return fmt.Errorf("invariant I5 is broken: log %s is applied up to entry %d, but stored only up to %d: %w", log, p.Applied, p.Stored, recovery.ErrInvariant)
		}
	}
	return nil
}
