package gc

import (
	"context"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// softDeletedRowsJob purges the rows of deleted records that were too large to drop in the deleting transaction. Reads
// already ignore these rows. The job does not depend on other regions.
type softDeletedRowsJob struct {
	txRunner
	watermark   *collectionWatermark // the log positions to report as purged when the current round completes; nil between rounds
	lastScanned region.Ref           // the last record that the round has found

	recordsInProgress map[region.Ref]crdt.Vector // for each record being purged, the version vector up to which its rows are deleted
	lastDropped       state.Member               // the last row purged from recordsInProgress, after which the next page starts
}

func (j *softDeletedRowsJob) step(ctx context.Context) (Progress, error) {
	if j.watermark == nil {
		swept := newWatermark(j.Tracker.View()) // must be read before hasSoftDeletedRows, or a commit in between would be reported as purged
		if !j.hasSoftDeletedRows.Swap(false) {
			j.softDeleteWatermark.Store(swept)
			return Progress{}, nil
		}
		j.watermark, j.lastScanned = swept, region.Ref{}
	}
	if len(j.recordsInProgress) == 0 {
		if err := j.findRecords(ctx); err != nil {
			return Progress{}, err
		}
	}
	if len(j.recordsInProgress) == 0 {
		j.softDeleteWatermark.Store(j.watermark)
		j.watermark = nil
		return Progress{}, nil
	}
	err := j.dropNextPage(ctx)
	return j.progressWithMoreSteps(Progress{}, len(j.recordsInProgress)), err
}

// findRecords loads the next page of records that have soft-deleted rows, restricted to one class.
func (j *softDeletedRowsJob) findRecords(ctx context.Context) error {
	page, err := j.Store.TombstonesWithUnpurgedRows(ctx, j.lastScanned, j.rowLimit/2)
	if err != nil {
		return err
	}
	j.recordsInProgress, j.lastDropped = map[region.Ref]crdt.Vector{}, state.Member{}
	for _, part := range page {
		if part.Class != page[0].Class {
			break
		}
		j.lastScanned, j.recordsInProgress[part.Ref] = part.Ref, j.recordsInProgress[part.Ref].Clone()
		j.recordsInProgress[part.Ref][part.Origin] = part.Seq
	}
	return nil
}

// dropNextPage purges the next page of soft-deleted rows. With the last page it also removes the records' soft-deletion
// markers.
func (j *softDeletedRowsJob) dropNextPage(ctx context.Context) error {
	var keys []string
	for ref := range j.recordsInProgress {
		if ref.Key >= j.lastDropped.Key {
			keys = append(keys, ref.Key)
		}
	}
	slices.Sort(keys)
	members, err := j.Store.ListRecordMembers(ctx, j.lastScanned.Class, keys, j.lastDropped, j.rowLimit)
	if err != nil {
		return err
	}
	var finished map[region.Ref]crdt.Vector
	if len(members) < j.rowLimit {
		finished = j.recordsInProgress
	}
	if err := j.purgeRows(ctx, j.lastScanned.Class, members, finished); err != nil {
		return err
	}
	if finished != nil {
		j.recordsInProgress = nil
	} else {
		j.lastDropped = members[len(members)-1]
	}
	return nil
}

func (j *softDeletedRowsJob) purgeRows(ctx context.Context, class region.Class, members []state.Member, finished map[region.Ref]crdt.Vector) error {
	rows := state.NewRows()
	rows.AddSweepReads(class, members)
	for ref := range finished {
		rows.AddLifecycleRead(ref)
	}
	return j.transact(ctx, rows, func(tx *state.Tx) (floor crdt.Stamp, changes int) {
		tx.SweepSoftDeleted()
		for ref, cleared := range finished {
			tx.FinishSweep(ref, cleared)
		}
		return 0, len(members) + len(finished)
	})
}
