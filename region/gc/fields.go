package gc

import (
	"context"
	"maps"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// fieldJob deletes the tombstones of prefs fields that every region has applied (I7). It keeps those whose stamp is ahead of any
// region's clock. Deleting one raises the lower bound of this region's new stamps, which a single wrong clock must not do.
type fieldJob struct {
	worker
	after   state.Member // the last field that the current round has scanned
	stable  crdt.Vector  // the stable vector at the start of the round; nil forces a full next round
	backlog Progress     // the tombstones that the round could not delete
}

// step processes the next page of tombstones. If the stable vector has not changed since the previous round, the round
// ends after one page.
func (j *fieldJob) step(ctx context.Context) (Progress, error) {
	if j.Clock == state.WallClock {
		return Progress{}, nil
	}
	view, unchanged := j.Tracker.View(), false
	horizon := state.Horizon{Stable: view.Stable(), MinClock: crdt.StampAt(view.EarliestClock())}
	if j.after == (state.Member{}) {
		unchanged = j.stable != nil && maps.Equal(horizon.Stable, j.stable)
		j.stable, j.backlog = horizon.Stable, Progress{}
	}
	page, err := j.Store.FieldTombstones(ctx, j.after, j.rowLimit)
	if err != nil {
		j.stable = nil
		return j.backlog, err
	}
	due := slices.DeleteFunc(slices.Clone(page), func(t store.FieldTombstone) bool {
		if t.Stamp > horizon.MinClock {
			j.stable = nil
		}
		if !t.MayBeLast && !horizon.Covers(t.Meta) {
			j.backlog.addBlocked(view, t.Meta)
		}
		return t.MayBeLast || !horizon.Covers(t.Meta)
	})
	if len(page) == 0 || unchanged {
		j.after = state.Member{}
		return j.backlog, nil
	}
	j.after = page[len(page)-1].Field
	if err = j.drop(ctx, due); err != nil {
		j.stable = nil
	}
	return j.continueRound(j.backlog, len(due)), err
}

// drop deletes the tombstones in due, except for fields that were rewritten in the meantime. Peers may keep the
// tombstones for longer, so it raises the lower bound of this region's new stamps above theirs.
func (j *fieldJob) drop(ctx context.Context, due []store.FieldTombstone) error {
	rows := state.NewRows()
	for _, t := range due {
		rows.AddMemberRead(region.Prefs, t.Field)
	}
	return j.transact(ctx, rows, func(tx *state.Tx) (floor crdt.Stamp, changes int) {
		for _, t := range due {
			if tx.CollectFieldTombstone(t.Field, t.Meta) {
				floor = max(floor, t.Stamp)
			}
		}
		return floor, len(due)
	})
}
