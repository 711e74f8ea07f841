package eraser

import (
	"context"
	"maps"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/gc"
	"github.com/pangea-db/pangea/region/position"
)

// clearance is that this region has had nothing of a subject since it had applied a vector. That does not suffice, as more may be on
// its way. Once the vector is stable, all regions know of the order, and all that they wrote before is here. Once a second one is, all
// regions have the deletions, and none makes more.
type clearance struct {
	since  crdt.Vector
	stable int // how many vectors have become stable
}

// next returns the clearance after another search has found nothing. before and after are views from around it.
func (c clearance) next(before, after position.View) clearance {
	switch {
	case c.since == nil || !before.Local().Applied.Covers(c.since): // the database was replaced
		return clearance{since: after.Local().Applied}
	case before.HearsAll() && before.Stable().Covers(c.since):
		return clearance{after.Local().Applied, c.stable + 1}
	}
	return c
}

func (c clearance) final() bool { return c.stable >= 2 }

// deletingJob deletes what the region has of the subjects, and finishes the stage for those of which nothing more can come.
type deletingJob struct {
	round
	search *search         // that is under way
	seen   map[string]bool // the erasures of this round
	began  position.View   // when this round began
	at     time.Time
}

// step goes on with the search, or begins one for the next erasures.
func (r *deletingJob) step(ctx context.Context) (gc.Progress, error) {
	if r.search != nil && r.blocked(r.Tracker.Look()) == "" {
		done, err := r.search.step(ctx)
		if done {
			r.search = nil
		}
		return r.progress(true), err
	}
	if r.search = nil; r.after.ID == "" && !r.begin() {
		return r.progress(false), nil
	}
	page, err := r.next(ctx)
	if len(page) > 0 {
		r.search = r.newSearch(page)
	} else if err == nil {
		maps.DeleteFunc(r.clear, func(id string, _ clearance) bool { return !r.seen[id] })
	}
	return r.progress(len(page) > 0), err
}

// begin begins a round, unless it would probably repeat the last one.
func (r *deletingJob) begin() bool {
	view := r.Tracker.Look()
	if time.Since(r.at) < awayEvery && view.Local() == r.began.Local() && len(view.Away()) > 0 && r.left.WaitsFor == gc.Away(view) {
		return false
	}
	r.seen, r.began, r.at = map[string]bool{}, view, time.Now()
	return true
}
