package writer

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/store"
)

// runReadOnlySession lets the region serve reads from a read-only database. It returns when the database turns out to be
// outdated, or its connection ends, as it does once a server accepts writes. Writes and deliveries stay refused.
func (w *Writer) runReadOnlySession(ctx context.Context, session Session) error {
	w.session = session
	defer func() { w.session, w.awaitsReadConfirmation = nil, false }()
	stream := w.cfg.CheckStream(ctx, session.Head().Origin, session.Head().LogHead)
	confirmed, err := w.checkReadOnlyDatabase(ctx, stream)
	if err != nil {
		return err
	}
	w.awaitsReadConfirmation = !confirmed
	if err := w.publishReadOnlyDatabase(ctx); err != nil {
		return err
	}
	for serving := false; ctx.Err() == nil; w.refuseWorkUntilTick(ctx) {
		if err := session.Ping(ctx); err != nil {
			return err
		}
		switch confirmed, err := w.checkReadOnlyDatabase(ctx, stream); {
		case err != nil:
			w.awaitsReadConfirmation = true
			w.publishState()
			return err
		case confirmed && !serving:
			session.EnableReads()
			serving, w.awaitsReadConfirmation = true, false
			w.publishState()
		}
		w.tracker.RecordWriterHeartbeat()
	}
	return nil
}

// checkReadOnlyDatabase reports whether the database is known to be the newest copy. It returns an error if it is not usable.
func (w *Writer) checkReadOnlyDatabase(ctx context.Context, stream recovery.StreamCheck) (confirmed bool, err error) {
	view := w.tracker.View()
	in := w.recoveryInput(recovery.Tick, w.session, view)
	in.Stream, in.Peers = stream, view.PeerSurveyOfOwnLog()
	if in.Rollback.Reason == "" {
		if in.Rollback, err = w.findRollback(ctx, in.Peers.Records); err != nil {
			return false, err
		}
	}
	confirmed, whyNot := w.ownLogRecovery.CheckReadOnly(in)
	if was := view.Local(); was != nil && (was.Origin != w.session.Head().Origin || was.Head != w.session.Head().LogHead) {
		whyNot = cmp.Or(whyNot, "its log differs from the one that this process has reported")
	}
	if whyNot != "" {
		return false, fmt.Errorf("%w, and may have been replaced: %s", store.ErrReadOnly, whyNot)
	}
	return confirmed, nil
}

// publishReadOnlyDatabase passes the database's state to the tracker, once that state is durable.
func (w *Writer) publishReadOnlyDatabase(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, txTimeout)
	defer cancel()
	if err := w.session.ConfirmDurable(ctx); err != nil {
		return err
	}
	pins, err := w.session.ReadAllRegionPins(ctx)
	if err != nil {
		return err
	}
	w.tracker.RestorePins(w.session.PinnedPrefixes(), pins)
	w.ownLogRecovery.State = cmp.Or(w.ownLogRecovery.State, recovery.StreamNotChecked)
	w.noteDiskFull(store.ErrReadOnly)
	return w.reloadFromDatabase(ctx)
}

func (w *Writer) refuseWorkUntilTick(ctx context.Context) {
	w.refuseDeliveries()
	select {
	case <-ctx.Done():
	case <-time.After(w.tickInterval()):
	case j := <-w.snapshotInstalls:
		j.done <- errReadOnly
	}
}
