package eraser

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/store"
)

// Store is the region's database. Its methods are documented in package store.
type Store interface {
	Erasure(ctx context.Context, id string) (store.Erasure, error)
	Erasures(ctx context.Context, stage region.Stage, after store.Erasure, limit int) ([]store.Erasure, error)
	Remnants(ctx context.Context, class region.Class, spans region.Spans, after string, limit int) ([]region.Remnant, error)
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
	// Forgotten covers entries of which the database has no tombstones.
	Forgotten func() crdt.Vector
	Logger    *slog.Logger
}

// Eraser is that of one region.
type Eraser struct {
	Parts
	// These belong to Run.
	clear  map[string]clearance // by erasure
	rested time.Time            // when the database may renew its samples again
}

// New starts nothing.
func New(parts Parts) *Eraser { return &Eraser{Parts: parts, clear: map[string]clearance{}} }

const (
	// pageErasures is how many erasures are worked on at once.
	pageErasures = 100
	// stepTimeout bounds a search, or the writes that follow from it.
	stepTimeout = 30 * time.Second
	// resampleTimeout bounds the analysis of all tables.
	resampleTimeout = 5 * time.Minute
)

// Run works until ctx is cancelled. While erasures only wait, it takes a tenth of the time at most.
func (e *Eraser) Run(ctx context.Context) error {
	for failed := false; ctx.Err() == nil; {
		begun := time.Now()
		wrote, err := e.round(ctx)
		if err != nil && !failed && ctx.Err() == nil {
			e.Logger.Warn("erasures cannot go on; trying again every second", "err", err)
		}
		failed = err != nil
		if wrote || failed {
			begun = time.Now()
		}
		pause(ctx, max(time.Second, min(10*time.Since(begun), time.Minute)))
	}
	return nil
}

// round takes each erasure as far as it can go now. A region that has met no other one may not know that the erasure is over.
func (e *Eraser) round(ctx context.Context) (wrote bool, err error) {
	view := e.Tracker.Look()
	if ready, _ := e.Tracker.Ready(); !ready || view.Local().Format < region.ErasureFormat || !view.Met() || view.WhyLeaving() != "" {
		return false, nil
	}
	r := &round{Eraser: e, cleared: map[string]clearance{}}
	err = errors.Join(r.each(ctx, region.Deleting, r.delete), r.each(ctx, region.Aging, r.age))
	e.clear = r.cleared
	return r.wrote, err
}

// round is one pass through the erasures.
type round struct {
	*Eraser
	cleared   map[string]clearance // for the next one
	kept      *kept                // as it was before the samples were renewed; nil until it is needed
	resampled bool
	wrote     bool
}

// each calls work with the erasures in a stage, page by page, as long as it wants more.
func (r *round) each(ctx context.Context, stage region.Stage, work func(context.Context, []store.Erasure) (more bool, err error)) error {
	for after := (store.Erasure{}); ; {
		page, err := within(ctx, func(ctx context.Context) ([]store.Erasure, error) {
			return r.Store.Erasures(ctx, stage, after, pageErasures)
		})
		if err != nil || len(page) == 0 {
			return err
		}
		if more, err := work(ctx, page); err != nil || !more || len(page) < pageErasures {
			return err
		}
		after = page[len(page)-1]
	}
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
func (r *round) write(ctx context.Context, writes []region.Write) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	_, errs := r.Writer.DoAll(ctx, writes)
	for _, err := range errs {
		if r.wrote = r.wrote || err == nil; err != nil && !errors.Is(err, region.ErrUnavailable) {
			return err
		}
	}
	return nil
}

// within calls read with a timeout.
func within[T any](ctx context.Context, read func(context.Context) (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	return read(ctx)
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
