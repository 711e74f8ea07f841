package writer

import (
	"context"
	"maps"

	"github.com/pangea-db/pangea/crdt"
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

// storeStableUnmet stores how far the unmet logs are stable. The tracker knows nothing to be stable after a start until it has heard
// all regions, and a deletion that may have to spare an unmet write drops all rows of its record at once (state.Basis).
func (w *Writer) storeStableUnmet(ctx context.Context) error {
	stored := w.session.StableUnmet()
	stable := w.tracker.Look().Stable().Clone()
	maps.DeleteFunc(stable, func(log crdt.Origin, _ uint64) bool { return !log.Unmet() })
	if stored.Covers(stable) || !w.disk.since.IsZero() {
		return nil
	}
	stable.Join(stored)
	if err := w.session.SetStableUnmet(ctx, stable); !store.NoRoom(err) { // otherwise the next tick tries again
		return err
	}
	return nil
}
