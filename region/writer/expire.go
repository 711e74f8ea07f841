package writer

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/store"
)

const (
	// clockMargin is by how much the regions may differ in the time at which they hide a record.
	clockMargin = time.Second
	// deferFor is how long a region leaves an ended record to the region that set the end.
	deferFor = 30 * time.Second
	// endedRecords bounds the records that are deleted at once, and endedTexts the texts among them, which are read as a whole.
	endedRecords, endedTexts = 250, 25
)

// endRound is a round through the records that have ended.
type endRound struct {
	next  time.Time     // when it begins
	read  time.Duration // that its searches took
	after store.Part    // the last expiry
}

// deleteEnded deletes the next records that have ended. These are writes of this region, like those of a client.
func (h *housekeeper) deleteEnded(ctx context.Context) (more bool, err error) {
	r, w, now, view := &h.ends, h.writer, time.Now(), h.writer.tracker.Look()
	if now.Before(r.next) || view.Local() == nil || view.Local().Format < region.DeletionFormat || !view.Met() {
		return false, nil
	}
	page, err := w.store.Ends(ctx, r.after, region.ExpiryAt(searchUntil(view)), endedRecords)
	if r.read += time.Since(now); err != nil || len(page) == 0 {
		*r = endRound{next: now.Add(20 * r.read)}
		return false, err
	}
	writes := r.choose(page, due(view, w.cfg.Region))
	if ready, _ := w.tracker.Ready(); !ready {
		return false, nil
	}
	_, errs := w.DoAll(ctx, writes)
	if at := slices.IndexFunc(errs, func(err error) bool { return err != nil && !errors.Is(err, region.ErrUnavailable) }); at >= 0 {
		return false, errs[at]
	}
	return true, nil
}

// choose returns the deletions of the first records of a page that are due.
func (r *endRound) choose(page []store.Part, due func(store.Part) bool) (writes []region.Write) {
	for texts := 0; len(page) > 0 && texts < endedTexts; page = page[1:] {
		if r.after = page[0]; !due(r.after) {
			continue
		}
		if r.after.Class == region.Text {
			texts++
		}
		writes = append(writes, region.Write{Op: region.ExpireRecord, Of: r.after.Class, Key: r.after.Key, Value: r.after.Value})
	}
	return writes
}

// searchUntil is the latest end of a record that may be due.
func searchUntil(view position.View) time.Time {
	if len(view.Pins()) > 0 {
		return view.WorldClock()
	}
	return view.CompleteUntil().Add(-clockMargin)
}

// due returns whether this region is to delete a record that has ended. All regions must know of the end, and what they wrote
// until then must be applied here, or an extension might be on its way. Nobody else writes to a pinned key.
func due(view position.View, self string) func(store.Part) bool {
	stable, complete := view.Stable(), view.CompleteUntil().Add(-clockMargin)
	return func(end store.Part) bool {
		if _, home := view.Pins().Find(end.Key); home != "" {
			return home == self
		}
		until := complete
		if end.Origin.Region != self {
			until = until.Add(-deferFor)
		}
		return stable[end.Origin] >= end.Seq && region.Expiry(end.Value).Passed(until)
	}
}
