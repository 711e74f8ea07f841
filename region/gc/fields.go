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

// fieldTombstoneJob deletes the tombstones of prefs fields once every region has applied them (I7).
//
// It keeps a tombstone whose timestamp is ahead of any region's clock. New local writes must be stamped above every
// deleted tombstone, so one fast clock would otherwise push them into the future.
type fieldJob struct {
	worker
	after   state.Member // the last field that the current round has scanned
	stable  crdt.Vector  // what all regions had applied when the round began; nil forces a full scan in the next round
	backlog Progress     // the tombstones that the round could not delete
}

// step processes the next page of field tombstones. If the version vector that all regions have applied is the same as
// in the previous round, nothing new can be deleted, so the round ends after one page.
func (j *fieldJob) step(ctx context.Context) (Progress, error) {
	if j.Clock == state.WallClock {
		return Progress{}, nil
	}
	view, unchanged := j.Tracker.View(), false
	horizon := state.GCHorizon{Stable: view.Stable(), MinClock: crdt.StampAt(view.EarliestClock())}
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
		if !t.MayBeLast && !horizon.CanCollect(t.Meta) {
			j.backlog.addBlocked(view, t.Meta)
		}
		return t.MayBeLast || !horizon.CanCollect(t.Meta)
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

// dropTombstones deletes the given field tombstones, unless a field was rewritten in the meantime. It also makes later
// local writes use higher timestamps than these tombstones, which peers may still store.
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
