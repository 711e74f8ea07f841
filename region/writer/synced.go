package writer

import (
	"context"

	"github.com/pangea-db/pangea/region/store"
)

// synced reports whether the database has every deletion that other regions may have garbage-collected. They collect only what
// this region has applied, so a database that has caught up once stays synced until it is restored. The stored flag counts
// only after the stream was checked for signs of a restore.
func (w *Writer) synced() bool {
	return w.session.Synced() && w.proof.examined && w.proof.evidence == ""
}

// storeSynced updates the stored flag. The other regions do not wait for one that has left the world, so its flag is cleared.
func (w *Writer) storeSynced(ctx context.Context) error {
	view := w.tracker.Look()
	return w.setSynced(ctx, w.proof.evidence == "" && view.Met() && view.WhyLeaving() == "" && !w.returned())
}

func (w *Writer) setSynced(ctx context.Context, synced bool) error {
	if w.session.Synced() == synced {
		return nil
	}
	err := w.session.SetSynced(ctx, synced)
	if synced && store.NoRoom(err) { // the next tick tries again
		return nil
	}
	if err == nil {
		w.advance()
	}
	return err
}
