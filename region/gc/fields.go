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
type fieldTombstoneJob struct {
	txRunner
	lastScanned              state.Member // the last field that the current round has scanned
	stableVectorAtRoundStart crdt.Vector  // what all regions had applied when the round began; nil forces a full scan in the next round
	backlog                  Progress     // the tombstones that the round could not delete
}

// step processes the next page of field tombstones. The round ends after one page if replication has not advanced since
// the previous round, because nothing new can be deleted.
func (j *fieldTombstoneJob) step(ctx context.Context) (Progress, error) {
	if j.Clock == state.WallClock {
		return Progress{}, nil
	}
	view, unchanged := j.Tracker.View(), false
	horizon := state.GCHorizon{Stable: view.StableVector(), MinClock: crdt.StampAt(view.SlowestClockTime())}
	if j.lastScanned == (state.Member{}) {
		unchanged = j.stableVectorAtRoundStart != nil && maps.Equal(horizon.Stable, j.stableVectorAtRoundStart)
		j.stableVectorAtRoundStart, j.backlog = horizon.Stable, Progress{}
	}
	page, err := j.Store.FieldTombstones(ctx, j.lastScanned, j.rowLimit)
	if err != nil {
		j.stableVectorAtRoundStart = nil
		return j.backlog, err
	}
	due := slices.DeleteFunc(slices.Clone(page), func(t store.FieldTombstone) bool {
		if t.Stamp > horizon.MinClock {
			j.stableVectorAtRoundStart = nil
		}
		if !t.MayBeRecordsLastRow && !horizon.CanCollect(t.Meta) {
			j.backlog.addBlockedTombstone(view, t.Meta)
		}
		return t.MayBeRecordsLastRow || !horizon.CanCollect(t.Meta)
	})
	if len(page) == 0 || unchanged {
		j.lastScanned = state.Member{}
		return j.backlog, nil
	}
	j.lastScanned = page[len(page)-1].Field
	if err = j.dropTombstones(ctx, due); err != nil {
		j.stableVectorAtRoundStart = nil
	}
	return j.progressWithMoreSteps(j.backlog, len(due)), err
}

// dropTombstones deletes the given field tombstones, unless a field was rewritten in the meantime. It also makes later
// local writes use higher timestamps than these tombstones, which peers may still store.
func (j *fieldTombstoneJob) dropTombstones(ctx context.Context, due []store.FieldTombstone) error {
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
