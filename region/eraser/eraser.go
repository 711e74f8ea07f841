package eraser

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/gc"
	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/store"
)

// Store is the region's database. Its methods are documented in package store.
type Store interface {
	Erasure(ctx context.Context, id string) (store.Erasure, error)
	Erasures(ctx context.Context, stage region.Stage, after store.Erasure, limit int) ([]store.Erasure, error)
	Remnants(ctx context.Context, class region.Class, spans region.Spans, after string, limit int) ([]region.Remnant, error)
	Claimed(ctx context.Context, spans []region.Span, after region.Remnant, limit int) ([]region.Remnant, error)
	EraseConflicts(ctx context.Context, ids []string, spans region.Spans, limit int64) (int64, error)
	Leftovers(ctx context.Context) (store.Leftovers, error)
	Resample(ctx context.Context) error
	Floors(ctx context.Context) (crdt.Vector, error)
}

// Parts are what an Eraser works with.
type Parts struct {
	Store   Store
	Writer  handles.Writer
	Handles *handles.Handles
	Tracker *position.Tracker
	// Expunge reports whether the files of the region's stream are free of the entries up to one, and otherwise asks for that.
	Expunge func(last region.Position) bool
	// Collected covers entries of which the database has no tombstones.
	Collected func() crdt.Vector
}

// Eraser is that of one region.
type Eraser struct {
	Parts
	// These belong to the jobs.
	clear  map[string]clearance // by erasure
	rested time.Time            // when the database may renew its samples again
}

// New starts nothing.
func New(parts Parts) *Eraser { return &Eraser{Parts: parts, clear: map[string]clearance{}} }

const (
	// pageErasures is how many erasures are worked on at once.
	pageErasures = 100
	// resampleTimeout bounds the analysis of all tables, and resampleEvery the pause between two.
	resampleTimeout, resampleEvery = 5 * time.Minute, 20 * time.Second
	// awayEvery is the pause between two searches for the same subjects while a region is away and nothing is applied.
	awayEvery = 10 * time.Second
)

// Jobs returns a job for each stage, for one call of gc.Collector.Run.
func (e *Eraser) Jobs() []gc.Job {
	deleting, aging := &deletingJob{round: round{Eraser: e, stage: region.Deleting}}, &agingJob{round: round{Eraser: e, stage: region.Aging}}
	return []gc.Job{
		{Name: "erasures", Every: time.Second, Step: deleting.step},
		{Name: "erasures_aging", Every: time.Second, Step: aging.step, Timeout: resampleTimeout},
	}
}

// blocked says what the region waits for before it can work on erasures; "" if nothing. A region that has not synchronized with
// another one since it started may not know that an erasure is over, and would delete what was written afterwards. Met does not
// exclude that, because a restore may be undetected.
func (e *Eraser) blocked(view position.View) string {
	switch ready, why := e.Tracker.Ready(); {
	case !ready:
		return "this region to be ready: " + why
	case !view.Met():
		return "this region to synchronize with one that has kept running, or with all, as it may have been restored"
	case !view.ReachedPeer():
		return "this region to reach another one for the first time since it started"
	}
	return ""
}

// round is a pass through the erasures of one stage.
type round struct {
	*Eraser
	stage region.Stage
	after store.Erasure   // the last one that was read
	left  gc.Progress     // those that were read
	empty *position.Local // what was committed when the stage was last found to be empty
}

// next reads the next erasures to work on. If there are none, the round is over.
func (r *round) next(ctx context.Context) ([]store.Erasure, error) {
	view := r.Tracker.Look()
	if r.after.ID == "" {
		r.left = gc.Progress{}
	}
	if view.Local().Format < format.Erasure || view.Local() == r.empty {
		return nil, nil
	}
	page, err := r.Store.Erasures(ctx, r.stage, r.after, pageErasures)
	if err != nil {
		return nil, err
	}
	if len(page) == 0 && r.after.ID == "" {
		r.empty = view.Local()
	}
	blocked := r.blocked(view)
	for _, r.after = range page {
		if r.left.Add(r.after.Since); r.left.Backlog == 1 {
			r.left.WaitsFor = cmp.Or(blocked, gc.Regions(waitsFor(view, r.after)))
		}
	}
	if len(page) == 0 || blocked != "" {
		r.after = store.Erasure{}
		return nil, nil
	}
	return page, nil
}

// progress returns the result of a step.
func (r *round) progress(more bool) gc.Progress {
	p := r.left
	p.More = more
	return p
}

// steps returns what follows when this region has finished the stage of an erasure, as of a vector: that it says so or, if all
// regions have, the next stage.
func steps(view position.View, e store.Erasure, finished crdt.Vector) []region.Write {
	own, step := view.Local().Origin, region.Write{Key: e.ID, Seen: finished}
	switch {
	case !slices.Contains(e.Finished, own):
		step.Op, step.Erasure = region.FinishStage, &region.Erasure{Stage: e.Stage}
	case len(view.Without(e.Finished))+len(view.Away()) > 0:
		return nil
	case e.Stage == region.Deleting:
		step.Op, step.Erasure = region.BeginStage, &region.Erasure{Stage: region.Aging, Traces: finished}
	default:
		step.Op, step.Erasure = region.BeginStage, &region.Erasure{Stage: region.Erased}
	}
	return []region.Write{step}
}

// write makes writes. Those that the region cannot make now are found again.
func (e *Eraser) write(ctx context.Context, writes []region.Write) error {
	_, errs := e.Writer.DoAll(ctx, writes)
	for _, err := range errs {
		if err != nil && !errors.Is(err, region.ErrUnavailable) {
			return err
		}
	}
	return nil
}
