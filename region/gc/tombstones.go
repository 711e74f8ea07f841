package gc

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// tombstoneJob deletes the tombstones of records whose deletion every region has applied (I7).
type tombstoneJob struct {
	txRunner
	lastScanned region.Ref           // the last record that the current round has scanned
	watermark   *collectionWatermark // the log positions to report as free of tombstones when the round completes; nil between rounds
	backlog     Progress             // the tombstones that the round could not delete
}

// step processes the next page of tombstones. Nothing can be deleted while a peer is unreachable, so the round then
// ends after one page.
func (j *tombstoneJob) step(ctx context.Context) (Progress, error) {
	if j.watermark == nil {
		j.lastScanned, j.watermark, j.backlog = region.Ref{}, newWatermark(j.Tracker.View()), Progress{}
	}
	page, err := j.Store.ListRecordTombstones(ctx, j.lastScanned, j.rowLimit)
	if err != nil {
		return j.backlog, err
	}
	if len(page) == 0 {
		j.tombstoneWatermark.Store(j.watermark)
		j.watermark = nil
		return j.backlog, nil
	}
	view := j.Tracker.View()
	horizon := state.GCHorizon{Stable: view.StableVector(), MinClock: crdt.StampAt(view.SlowestClockTime())}
	if !view.AllPeersReporting() {
		horizon.Stable = nil
	}
	due := j.selectCollectable(page, view, horizon)
	if horizon.Stable == nil {
		j.watermark = nil
		return j.backlog, nil
	}
	if err = errors.Join(j.removeOrphanedExpiries(ctx, page, horizon), j.dropTombstones(ctx, due, horizon)); err != nil {
		horizon.Stable = nil
	}
	j.lastScanned, j.watermark.collectedUpTo = page[len(page)-1].Ref, position.VectorMin(j.watermark.collectedUpTo, horizon.Stable)
	return j.progressWithMoreSteps(j.backlog, len(due)), err
}

// selectCollectable returns the records in the page whose tombstones may be garbage-collected now. It counts the other
// tombstones as backlog.
func (j *tombstoneJob) selectCollectable(page []store.LifecycleRow, view position.View, horizon state.GCHorizon) (due []region.Ref) {
	for _, part := range page {
		switch tombstone := state.TombstoneMetaOf(part.PartName, part.Register); {
		case strings.HasPrefix(part.PartName, state.SoftDeletedRowPrefix): // skip soft-deletion markers, which softDeletedRowsJob removes
		case horizon.CanCollect(tombstone):
			due = append(due, part.Ref)
		case part.PartName != state.ExpiryRowName: // expiry rows are excluded here because their timestamps do not show their age
			j.backlog.addBlockedTombstone(view, tombstone)
		default:
			j.backlog.Backlog++
		}
	}
	return slices.Compact(due)
}

// removeOrphanedExpiries removes the expiries left behind by records that a local write deleted or emptied, once every
// region has applied that write.
func (j *tombstoneJob) removeOrphanedExpiries(ctx context.Context, page []store.LifecycleRow, horizon state.GCHorizon) error {
	var writes []region.Write
	for _, part := range page {
		if part.PartName == state.EmptiedByRowName && horizon.CanCollect(part.Meta) {
			writes = append(writes, region.Write{Op: region.RemoveOrphanedExpiry, RecordClass: part.Class, Key: part.Key, BaseVersion: horizon.Stable})
		}
	}
	for some := range slices.Chunk(writes, maxRecordsPerStep) {
		_, errs := j.Writer.DoInBackground(ctx, some)
		if err := cmp.Or(errs...); err != nil && (!errors.Is(err, region.ErrUnavailable) || store.IsStatementError(err)) { // temporary rejections are retried in the next round
			return err
		}
	}
	return nil
}

// dropTombstones deletes the tombstones of the given records. If one is still needed, it lowers the job's watermark, so
// that the tombstone is not reported as purged.
func (j *tombstoneJob) dropTombstones(ctx context.Context, refs []region.Ref, horizon state.GCHorizon) error {
	rows := state.NewRows()
	for _, ref := range refs {
		rows.AddTombstoneGCReads(ref)
	}
	return j.transact(ctx, rows, func(tx *state.Tx) (floor crdt.Stamp, changes int) {
		for _, ref := range refs {
			floor = max(floor, tx.CollectTombstones(ref, horizon))
			lifecycle := rows.Lifecycles[ref.Class][ref.Key].New
			for _, kept := range slices.Concat(lifecycle.LastDeletion, lifecycle.LastExpiryDeletion) {
				if ref.Class == region.Prefs && len(lifecycle.SoftDeletedUpTo) > 0 || horizon.KeepsTombstoneForLateWrites(kept) {
					j.watermark.collectedUpTo = j.watermark.collectedUpTo.Clone()
					j.watermark.collectedUpTo[kept.Origin] = min(j.watermark.collectedUpTo[kept.Origin], kept.Seq-1)
				}
			}
		}
		return floor, len(refs)
	})
}

// addBlockedTombstone counts a tombstone that cannot be deleted yet. If it is the oldest so far, WaitsFor is set to what blocks
// it.
func (p *Progress) addBlockedTombstone(view position.View, tombstone crdt.Meta) {
	oldest := p.OldestGarbageAt
	if p.AddBacklogItem(tombstone.Stamp.Time()); p.OldestGarbageAt.Equal(oldest) {
		return
	}
	p.WaitsFor = DescribeUnreachablePeers(view)
	switch peer := view.PeerDelayingStability(crdt.Vector{tombstone.Origin: tombstone.Seq}); {
	case p.WaitsFor != "":
	case peer != "":
		p.WaitsFor = "region " + peer
	default:
		p.WaitsFor = "the clocks of all regions to pass the time of the deletion"
	}
}

// DescribeUnreachablePeers formats the unreachable peers for Progress.WaitsFor. It returns "" if there are none.
func DescribeUnreachablePeers(view position.View) string {
	return DescribeRegions(view.UnavailablePeers())
}

// DescribeRegions formats region names for Progress.WaitsFor. It returns "" if names is empty.
func DescribeRegions(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return "region " + strings.Join(names, " and region ")
}

// collectionWatermark records how far a garbage collection job has got. The job has purged the tombstones or
// soft-deleted rows of all deletions up to the log positions in collectedUpTo.
type collectionWatermark struct {
	collectedUpTo         crdt.Vector
	databaseRollbackCount uint64 // the number of rollbacks when the round began; another rollback invalidates the watermark
}

func newWatermark(view position.View) *collectionWatermark {
	return &collectionWatermark{view.Local().Applied, view.DatabaseRollbackCount()}
}

// CollectedUpTo returns the log positions up to which this database has purged tombstones and soft-deleted rows. An
// erasure of personal data is not complete until these positions include its deletions (I17). Tombstones with a
// timestamp in the future may remain.
func (c *Collector) CollectedUpTo() crdt.Vector {
	tombstones, hidden, replaced := c.tombstoneWatermark.Load(), c.softDeleteWatermark.Load(), c.Tracker.DatabaseRollbackCount()
	if tombstones == nil || hidden == nil || tombstones.databaseRollbackCount != replaced || hidden.databaseRollbackCount != replaced {
		return nil
	}
	return position.VectorMin(tombstones.collectedUpTo, hidden.collectedUpTo)
}
