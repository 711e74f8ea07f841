package writer

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// fieldsEvery is the time between two rounds through the removed fields, and at least four times as long as it took to read them.
const fieldsEvery = 10 * time.Second

// fieldRound is a round through the removed fields.
type fieldRound struct {
	next   time.Time // when it begins
	read   time.Duration
	after  state.Member // the last field
	stable crdt.Vector  // when it began; nil if some fields have to be looked at again in any case
}

// forgetFields deletes the next of the removed fields of prefs that every region has. Those with stamps ahead of any
// region's clock stay: one wrong clock must not raise the floor.
func (h *housekeeper) forgetFields(ctx context.Context) (more bool, err error) {
	r, w, now := &h.fields, h.writer, time.Now()
	if w.cfg.Clock == state.WallClock || now.Before(r.next) {
		return false, nil
	}
	stable := w.tracker.Look().Stable()
	if r.after == (state.Member{}) {
		if r.next = now.Add(fieldsEvery); r.stable != nil && maps.Equal(stable, r.stable) {
			return false, nil
		}
		r.next, r.read, r.stable = now, 0, stable
	}
	page, err := w.store.Tombstones(ctx, r.after, h.rows)
	r.read += time.Since(now)
	if err != nil || len(page) == 0 {
		r.after, r.next = state.Member{}, now.Add(max(fieldsEvery, 4*r.read))
		return false, err
	}
	r.after = page[len(page)-1].Field
	past := crdt.StampAt(w.tracker.Look().EarliestClock())
	dead := slices.DeleteFunc(page, func(t store.Tombstone) bool {
		if t.Stamp > past {
			r.stable = nil
		}
		return t.Last || t.Stamp > past || stable[t.Origin] < t.Seq
	})
	if len(dead) == 0 {
		return true, nil
	}
	err = h.turn(ctx, func(ctx context.Context) (int, error) { return len(dead), w.forgetFields(ctx, dead) })
	if err != nil {
		r.stable = nil
	}
	return true, err
}

// forgetFields deletes tombstones, but for those of fields that were written since they were found. Peers may keep them for
// longer, so the floor rises to their stamps: the next write to such a field must have a later one.
func (w *Writer) forgetFields(ctx context.Context, dead []store.Tombstone) error {
	rows := state.NewRows()
	for _, t := range dead {
		rows.WantMember(region.Prefs, t.Field)
	}
	return w.tidy(ctx, rows, func(cycle *state.Cycle) (floor crdt.Stamp) {
		for _, t := range dead {
			if cycle.ForgetField(t.Field, t.Meta) {
				floor = max(floor, t.Stamp)
			}
		}
		return floor
	})
}
