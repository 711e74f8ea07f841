package eraser

import (
	"context"
	"maps"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/gc"
	"github.com/pangea-db/pangea/region/position"
)

// emptySearchStreak tracks consecutive searches that found nothing left to erase. One empty search is not enough,
// because writes may still be in flight. The searches must stay empty across two barriers. A barrier is passed when
// every region has applied barrierVector.
//
// After the first barrier, all regions know of the erasure, and their earlier writes have arrived here. After the
// second, all regions have applied the deletions and will write no more.
type emptySearchStreak struct {
	barrierVector      crdt.Vector
	syncBarriersPassed int // how many times all regions have caught up with barrierVector while the searches stayed empty
}

// afterEmptySearch returns the streak extended by one more search that found nothing to erase. The arguments are the
// replication state at the start and at the end of that search.
func (c emptySearchStreak) afterEmptySearch(before, after position.View) emptySearchStreak {
	switch {
	case c.barrierVector == nil || !before.Local().Applied.Covers(c.barrierVector): // start a new streak: this is the first empty search, or the database was rolled back
		return emptySearchStreak{barrierVector: after.Local().Applied}
	case before.AllPeersReporting() && before.StableVector().Covers(c.barrierVector):
		return emptySearchStreak{after.Local().Applied, c.syncBarriersPassed + 1}
	}
	return c
}

func (c emptySearchStreak) isConclusive() bool { return c.syncBarriersPassed >= 2 }

// deletionStageJob runs the first stage of each erasure. It deletes the matching data in this region, and marks the
// stage as finished once no more such data can arrive from other regions.
type deletionStageJob struct {
	erasureScan
	search           *erasureSearch  // the search in progress, or nil
	visitedErasures  map[string]bool // the IDs of the erasures that this round has visited
	viewAtRoundStart position.View   // the replication state of all regions when this round began
	roundStartTime   time.Time
}

// step continues the current search, or starts a search for the next page of erasures.
func (r *deletionStageJob) step(ctx context.Context) (gc.Progress, error) {
	if r.search != nil && r.blockedReason(r.Tracker.View()) == "" {
		done, err := r.search.step(ctx)
		if done {
			r.search = nil
		}
		return r.progress(true), err
	}
	if r.search = nil; r.lastScanned.ID == "" && !r.beginRound() {
		return r.progress(false), nil
	}
	page, err := r.nextPage(ctx)
	if len(page) > 0 {
		r.search = r.newSearch(page)
	} else if err == nil {
		maps.DeleteFunc(r.emptySearchStreaks, func(id string, _ emptySearchStreak) bool { return !r.visitedErasures[id] })
	}
	return r.progress(len(page) > 0), err
}

// beginRound starts a round and reports whether it did. It skips rounds for up to searchIntervalWhileBlocked while a region
// is unreachable and nothing has changed.
func (r *deletionStageJob) beginRound() bool {
	view := r.Tracker.View()
	if time.Since(r.roundStartTime) < searchIntervalWhileBlocked && view.Local() == r.viewAtRoundStart.Local() && len(view.UnavailablePeers()) > 0 && r.backlog.WaitsFor == gc.DescribeUnreachablePeers(view) {
		return false
	}
	r.visitedErasures, r.viewAtRoundStart, r.roundStartTime = map[string]bool{}, view, time.Now()
	return true
}
