package gc

import (
	"context"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// hiddenJob drops the rows of deleted records that were too large to drop in the deleting transaction, and were only
// hidden from reads. It does not depend on other regions.
type hiddenJob struct {
	worker
	watermark *watermark // the watermark to publish when the round completes; nil between rounds
	after     region.Ref // the last record that the round has found

	records     map[region.Ref]crdt.Vector // the records in progress, all of one class, with the vectors that hide their rows
	lastDropped state.Member               // the last row of these records that was dropped
}

func (j *hiddenJob) step(ctx context.Context) (Progress, error) {
	if j.watermark == nil {
		swept := newWatermark(j.Tracker.View()) // read before hasHiddenRows, which a commit sets before it updates the tracker
		if !j.hasHiddenRows.Swap(false) {
			j.hiddenWatermark.Store(swept)
			return Progress{}, nil
		}
		j.watermark, j.after = swept, region.Ref{}
	}
	if len(j.records) == 0 {
		if err := j.findRecords(ctx); err != nil {
			return Progress{}, err
		}
	}
	if len(j.records) == 0 {
		j.hiddenWatermark.Store(j.watermark)
		j.watermark = nil
		return Progress{}, nil
	}
	err := j.drop(ctx)
	return j.continueRound(Progress{}, len(j.records)), err
}

// findRecords loads the next page of records that have hidden rows, restricted to one class.
func (j *hiddenJob) findRecords(ctx context.Context) error {
	page, err := j.Store.HidingTombstones(ctx, j.after, pageRows)
	if err != nil {
		return err
	}
	j.records, j.lastDropped = map[region.Ref]crdt.Vector{}, state.Member{}
	for _, part := range page {
		if part.Class != page[0].Class {
			break
		}
		j.after, j.records[part.Ref] = part.Ref, j.records[part.Ref].Clone()
		j.records[part.Ref][part.Origin] = part.Seq
	}
	return nil
}

// drop deletes the next page of hidden rows of j.records. With the last page it also deletes the vectors that hid the
// rows.
func (j *hiddenJob) drop(ctx context.Context) error {
	var keys []string
	for ref := range j.records {
		if ref.Key >= j.lastDropped.Key {
			keys = append(keys, ref.Key)
		}
	}
	slices.Sort(keys)
	members, err := j.Store.ListMembers(ctx, j.after.Class, keys, j.lastDropped, j.rowLimit)
	if err != nil {
		return err
	}
	var finished map[region.Ref]crdt.Vector
	if len(members) < j.rowLimit {
		finished = j.records
	}
	if err := j.purge(ctx, j.after.Class, members, finished); err != nil {
		return err
	}
	if finished != nil {
		j.records = nil
	} else {
		j.lastDropped = members[len(members)-1]
	}
	return nil
}

func (j *hiddenJob) purge(ctx context.Context, class region.Class, members []state.Member, finished map[region.Ref]crdt.Vector) error {
	rows := state.NewRows()
	rows.AddSweepReads(class, members)
	for ref := range finished {
		rows.AddLifecycleRead(ref)
	}
	return j.transact(ctx, rows, func(tx *state.Tx) (floor crdt.Stamp, changes int) {
		tx.Sweep()
		for ref, cleared := range finished {
			tx.FinishSweep(ref, cleared)
		}
		return 0, len(members) + len(finished)
	})
}
