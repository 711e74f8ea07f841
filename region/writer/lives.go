package writer

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// lifeRound is a round through the lives that have something to forget.
type lifeRound struct {
	next  time.Time     // when it begins
	read  time.Duration // that its searches took
	after region.Ref    // the last record
	swept *sweep        // so far; nil before the first page

	sets map[string]crdt.Vector // deleted sets of the last page that may still have rows, and what is deleted of each
	tag  state.Member           // the last one of these that was purged
}

// sweep is what a round through the lives has achieved: the tombstones of the entries that a vector covers are forgotten.
type sweep struct {
	upTo     crdt.Vector
	replaced uint64 // position.View.Replacements when the round began
}

// narrow leaves of the sweep what is within a vector.
func (s *sweep) narrow(within crdt.Vector) {
	for log, seq := range s.upTo {
		s.upTo[log] = min(seq, within[log])
	}
}

// Forgotten covers entries whose tombstones of records this database no longer has, except those that are stamped ahead of a clock.
func (w *Writer) Forgotten() crdt.Vector {
	if s := w.swept.Load(); s != nil && s.replaced == w.tracker.Replacements() {
		return s.upTo
	}
	return nil
}

// forgetLives deletes the next tombstones of records that every region has, or the next rows of deleted sets. Tombstones pile up while
// a peer is away, so the search takes a twentieth of the time at most.
func (h *housekeeper) forgetLives(ctx context.Context) (more bool, err error) {
	r, w, now := &h.lives, h.writer, time.Now()
	if len(r.sets) > 0 {
		return true, h.purgeSets(ctx)
	}
	view := w.tracker.Look()
	if now.Before(r.next) || view.Local() == nil {
		return false, nil
	}
	if r.swept == nil {
		r.swept = &sweep{view.Local().Applied.Clone(), view.Replacements()}
	}
	page, err := w.store.Transients(ctx, r.after, h.rows)
	if r.read += time.Since(now); err != nil || len(page) == 0 {
		if err == nil {
			w.swept.Store(r.swept)
		}
		*r = lifeRound{next: now.Add(max(fieldsEvery, 20*r.read))}
		return false, err
	}
	return true, h.forgetPage(ctx, page)
}

// forgetPage deletes the tombstones of a page that every region has.
func (h *housekeeper) forgetPage(ctx context.Context, page []store.Part) (err error) {
	r, view := &h.lives, h.writer.tracker.Look()
	horizon := state.Horizon{Stable: view.Stable(), Past: crdt.StampAt(view.EarliestClock())}
	if !view.HearsAll() {
		horizon.Stable = nil
	}
	if due := r.sort(page, horizon); len(due) > 0 {
		err = h.turn(ctx, func(ctx context.Context) (int, error) { return len(due), h.writer.forgetLives(ctx, due, horizon) })
	}
	if err != nil {
		horizon.Stable = nil
	}
	r.swept.narrow(horizon.Stable)
	return err
}

// sort notes the deleted sets of a page, and returns the records with a tombstone that is within the horizon.
func (r *lifeRound) sort(page []store.Part, horizon state.Horizon) (due []region.Ref) {
	r.after, r.sets, r.tag = page[len(page)-1].Ref, map[string]crdt.Vector{}, state.Member{}
	for _, part := range page {
		switch {
		case strings.HasPrefix(part.Name, state.ClearedPart):
			r.sets[part.Key] = r.sets[part.Key].Clone()
			r.sets[part.Key][part.Origin] = part.Seq
		case horizon.Covers(part.Meta):
			due = append(due, part.Ref)
		}
	}
	return slices.Compact(due)
}

func (w *Writer) forgetLives(ctx context.Context, refs []region.Ref, horizon state.Horizon) error {
	rows := state.NewRows()
	for _, ref := range refs {
		rows.WantForget(ref)
	}
	return w.tidy(ctx, rows, func(cycle *state.Cycle) (floor crdt.Stamp) {
		for _, ref := range refs {
			floor = max(floor, cycle.Forget(ref, horizon))
		}
		return floor
	})
}

// purgeSets deletes the next rows of deleted sets, and with the last ones what has hidden them.
func (h *housekeeper) purgeSets(ctx context.Context) error {
	r, w := &h.lives, h.writer
	keys := slices.DeleteFunc(slices.Sorted(maps.Keys(r.sets)), func(key string) bool { return key < r.tag.Key })
	tags, err := w.store.TagsOf(ctx, keys, r.tag, h.rows)
	if err != nil {
		return err
	}
	var finished map[string]crdt.Vector
	if len(tags) < h.rows {
		finished = r.sets
	}
	if err := h.turn(ctx, func(ctx context.Context) (int, error) { return len(tags), w.purge(ctx, tags, finished) }); err != nil {
		return err
	}
	if finished != nil {
		r.sets = nil
	} else {
		r.tag = tags[len(tags)-1]
	}
	return nil
}

func (w *Writer) purge(ctx context.Context, tags []state.Member, finished map[string]crdt.Vector) error {
	rows := state.NewRows()
	for _, tag := range tags {
		rows.WantMember(region.Tags, tag)
	}
	for key := range finished {
		rows.WantLife(region.Ref{Class: region.Tags, Key: key})
	}
	return w.tidy(ctx, rows, func(cycle *state.Cycle) crdt.Stamp {
		for _, tag := range tags {
			cycle.Purge(tag)
		}
		for key, cleared := range finished {
			cycle.Purged(key, cleared)
		}
		return 0
	})
}
