package eraser

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/gc"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/store"
)

// ageOutStageJob runs the second stage of each erasure, after the records are deleted. It marks the stage as finished
// once this region retains no logs, tombstones or stored responses old enough to contain the erased data.
type ageOutStageJob struct {
	erasureScan
	oldestRetained      *retainedData // the oldest data that the region still stores; must be read before the round runs ANALYZE
	statisticsRefreshed bool          // true if this round has run ANALYZE, which removes erased values from the planner statistics of Postgres
}

// step processes the next page of erasures. The round ends at an erasure whose data is still retained, because all
// following erasures are younger.
func (r *ageOutStageJob) step(ctx context.Context) (gc.Progress, error) {
	page, err := r.nextPage(ctx)
	more := len(page) > 0
	if more {
		more, err = r.processPage(ctx, page)
	}
	if !more || err != nil {
		r.lastScanned, r.oldestRetained, r.statisticsRefreshed = store.Erasure{}, nil, false
	}
	return r.progress(more), err
}

func (r *ageOutStageJob) processPage(ctx context.Context, page []store.Erasure) (more bool, err error) {
	if r.oldestRetained == nil {
		k, err := r.loadOldestRetained(ctx)
		if err != nil {
			return false, err
		}
		if r.oldestRetained = &k; k.describeBlockingData(r.Tracker.View(), page[0]) != "" {
			r.backlog.WaitsFor = "older " + k.describeBlockingData(r.Tracker.View(), page[0])
		}
	}
	var writes []region.Write
	view := r.Tracker.View()
	more, own := true, view.Local().Origin
	for _, e := range page {
		if r.oldestRetained.describeBlockingData(view, e) != "" || !r.EnsureRemovedFromStream(region.Position{Origin: own, Seq: e.AffectedEntries[own]}) {
			more = false
			continue
		}
		writes = append(writes, writesToAdvanceStage(view, e, view.Local().Applied)...)
	}
	if slices.ContainsFunc(writes, func(w region.Write) bool { return w.Op == region.FinishErasureStage }) {
		if done, err := r.refreshPlannerStatistics(ctx); !done {
			return false, err
		}
	}
	return more, r.commitWrites(ctx, writes)
}

// refreshPlannerStatistics runs ANALYZE, because the planner statistics of Postgres may contain erased values. Runs are
// rate-limited. It reports whether ANALYZE has succeeded in this round.
func (r *ageOutStageJob) refreshPlannerStatistics(ctx context.Context) (done bool, err error) {
	if begun := time.Now(); !r.statisticsRefreshed && !begun.Before(r.nextAnalyzeAt) {
		err = r.Store.AnalyzeTables(ctx)
		r.statisticsRefreshed, r.nextAnalyzeAt = err == nil, time.Now().Add(min(20*time.Since(begun), maxAnalyzePause))
	}
	return r.statisticsRefreshed, err
}

// retainedData describes the oldest log entries, tombstones and idempotency keys that the region still stores.
type retainedData struct {
	store.OldestUnerasableRows
	firstRetainedEntries, tombstonesCollectedUpTo crdt.Vector
}

func (e *Eraser) loadOldestRetained(ctx context.Context) (k retainedData, err error) {
	k.tombstonesCollectedUpTo = e.TombstonesCollectedUpTo()
	if k.firstRetainedEntries, err = e.Store.FirstRetainedSeqs(ctx); err == nil {
		k.OldestUnerasableRows, err = e.Store.OldestUnerasableRows(ctx)
	}
	return k, err
}

// describeBlockingData names the kind of retained data, such as log entries, that may still contain what the erasure
// must remove. It returns "" if there is none.
func (k retainedData) describeBlockingData(view position.View, e store.Erasure) string {
	if !k.OldestIdempotencyKeyAt.IsZero() && !k.OldestIdempotencyKeyAt.After(e.StageStartedAt) {
		return "idempotency keys, until they are as old as retention.idempotency"
	}
	for log, last := range e.AffectedEntries {
		if last = min(last, view.Local().Stored[log]); last > 0 && k.firstRetainedEntries[log] <= last { // ignore entries that this region does not store: they are permanently lost, and will never be trimmed
			return "log entries, for up to retention.log_age"
		}
	}
	for log, last := range e.AffectedEntries { // tombstones contain the erased keys, and a restore may have brought them back
		if k.tombstonesCollectedUpTo[log] < min(last, view.Local().Stored[log]) {
			return "tombstones, until every region has applied the deletion"
		}
	}
	for log, first := range k.OldestHandleTombstones {
		if first <= e.AffectedEntries[log] {
			return "rows of released handles, until every region has applied the release"
		}
	}
	if k.HasStaleOrUnfinishedIndex {
		return "keys in a stale or unfinished index, until it has been dropped or built"
	}
	return ""
}
