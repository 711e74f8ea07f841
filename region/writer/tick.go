package writer

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// probeEvery is the time between two attempts to write to a full disk without a client's write.
const probeEvery = 10 * time.Second

// tickEvery is short while the region starts.
func (w *Writer) tickEvery() time.Duration {
	if !w.merges || !w.proof.proven {
		return 100 * time.Millisecond
	}
	return time.Second
}

// tick checks the log, the database, and whether a full disk has room.
func (w *Writer) tick(ctx context.Context, now time.Time) error {
	if err := w.identify(ctx, false); err != nil {
		return err
	}
	w.noteOffer(nil)
	if w.proof.doubt != region.NoDoubt && w.proof.proven && w.tracker.Look().HasOwnWrites() {
		if err := w.setDoubt(ctx, region.NoDoubt); err != nil {
			return err
		}
	}
	if err := w.storeWorld(ctx); err != nil {
		return err
	}
	if err := w.storeStableUnmet(ctx); err != nil {
		return err
	}
	w.more = w.more || len(w.tracker.Local().Waiting) > 0 // dependencies may be permanently lost by now
	if !w.disk.since.IsZero() && !now.Before(w.probeAt) {
		w.probeAt = now.Add(probeEvery)
		err := w.commit(ctx, &store.Commit{Rows: state.NewRows(), Account: &state.Account{}})
		if err != nil && !store.NoRoom(err) {
			return err
		}
	}
	if err := w.session.Ping(ctx); err != nil {
		return err
	}
	w.tracker.Beat()
	return nil
}

// storeWorld records the world that the region has settled on. If that world lacks the region, it first gives up the till (I18).
func (w *Writer) storeWorld(ctx context.Context) error {
	world := w.tracker.Look().SettledWorld()
	if world.Digest == "" || world.Digest == w.session.World().Digest || w.returned() {
		return nil
	}
	if err := w.setSure(ctx, w.session.Till().Sure && slices.Contains(world.Regions, w.cfg.Region)); err != nil {
		return err
	}
	if err := w.session.SetWorld(ctx, world); err != nil {
		return err
	}
	w.advance()
	return nil
}
