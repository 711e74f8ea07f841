package eraser

import (
	"context"
	"maps"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/gc"
	"github.com/pangea-db/pangea/region/position"
)

// cleanStreak tracks consecutive searches that found no data of an erasure. One empty search is not enough, because
// writes may still be in flight, so the streak must pass two barriers. When the first vector since becomes stable, all
// regions know of the erasure, and all their earlier writes have arrived here. When a second one becomes stable, all
// regions have applied the deletions and will write no more.
type cleanStreak struct {
	since    crdt.Vector
	barriers int // the number of barriers passed so far
}

// next returns the streak after one more search that found nothing. before and after are the views at the start and end
// of that search.
func (c cleanStreak) next(before, after position.View) cleanStreak {
	switch {
	case c.since == nil || !before.Local().Applied.Covers(c.since): // the database was replaced
		return cleanStreak{since: after.Local().Applied}
	case before.AllReporting() && before.Stable().Covers(c.since):
		return cleanStreak{after.Local().Applied, c.barriers + 1}
	}
	return c
}

func (c cleanStreak) isConclusive() bool { return c.barriers >= 2 }

// deletingJob deletes this region's data of each erasure, and finishes the stage region.Deleting once no more such data
// can arrive.
type deletingJob struct {
	round
	search    *search         // the search in progress, or nil
	seen      map[string]bool // the IDs of the erasures that this round has visited
	startView position.View   // the view at the start of this round
	startTime time.Time
}

// step continues the current search, or starts a search for the next page of erasures.
func (r *deletingJob) step(ctx context.Context) (gc.Progress, error) {
	if r.search != nil && r.blockedReason(r.Tracker.View()) == "" {
		done, err := r.search.step(ctx)
		if done {
			r.search = nil
		}
		return r.progress(true), err
	}
	if r.search = nil; r.after.ID == "" && !r.beginRound() {
		return r.progress(false), nil
	}
	page, err := r.nextPage(ctx)
	if len(page) > 0 {
		r.search = r.newSearch(page)
	} else if err == nil {
		maps.DeleteFunc(r.cleanStreaks, func(id string, _ cleanStreak) bool { return !r.seen[id] })
	}
	return r.progress(len(page) > 0), err
}

// beginRound starts a round and reports whether it did. It skips rounds for up to blockedSearchInterval while a region
// is unreachable and nothing has changed.
func (r *deletingJob) beginRound() bool {
	view := r.Tracker.View()
	if time.Since(r.startTime) < blockedSearchInterval && view.Local() == r.startView.Local() && len(view.UnavailablePeers()) > 0 && r.backlog.WaitsFor == gc.DescribeUnreachable(view) {
		return false
	}
	r.seen, r.startView, r.startTime = map[string]bool{}, view, time.Now()
	return true
}
