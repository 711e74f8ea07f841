package eraser

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/store"
)

const (
	// pageRecords bounds the records that are deleted at once, and pageTexts the texts, which are read as a whole.
	pageRecords, pageTexts = 250, 25
	pageConflicts          = 10_000
	// releaseAtOnce bounds the names that are being released at a time, and releaseWait how long each waits for peers.
	releaseAtOnce, releaseWait = 64, 3 * time.Second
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

// delete deletes what the region has of some subjects, and finishes the stage for those of which nothing more can come.
func (r *round) delete(ctx context.Context, page []store.Erasure) (more bool, err error) {
	before, s := r.Tracker.Look(), r.search(page)
	for _, class := range region.Classes() {
		if err := s.records(ctx, class); err != nil {
			return false, err
		}
	}
	err = s.conflicts(ctx)
	movedOn := errors.Is(err, region.ErrMovedOn) // then this search proves nothing
	if err != nil && !movedOn {
		return false, err
	}
	after := r.Tracker.Look()
	var writes []region.Write
	for _, e := range page {
		if s.found[e.ID] || after.Replacements() != before.Replacements() {
			continue
		}
		if movedOn {
			r.cleared[e.ID] = r.clear[e.ID]
		} else if r.cleared[e.ID] = r.clear[e.ID].next(before, after); r.cleared[e.ID].final() {
			writes = append(writes, steps(after, e, after.Local().Applied)...)
		}
	}
	return true, r.write(ctx, writes)
}

// search is one for the subjects of some erasures.
type search struct {
	*round
	ids      []string
	subjects region.Subjects
	spans    region.Spans
	found    map[string]bool // the erasures of which something is left
}

func (r *round) search(page []store.Erasure) *search {
	s, all := &search{round: r, found: map[string]bool{}}, region.Subject{}
	for _, e := range page {
		s.ids = append(s.ids, e.ID)
		s.subjects.Add(e.ID, e.Subject)
		all.Prefixes, all.Keys = append(all.Prefixes, e.Prefixes...), append(all.Keys, e.Keys...)
	}
	s.spans = all.Spans()
	return s
}

// records deletes those of a class, page by page. It leaves the writer to others for as long as it has used it.
func (s *search) records(ctx context.Context, class region.Class) error {
	limit, remove := pageRecords, s.write
	switch class {
	case region.Stock: // it stays
		return nil
	case region.Text:
		limit = pageTexts
	case region.Handle:
		remove = s.release
	}
	for after := ""; ; {
		page, err := within(ctx, func(ctx context.Context) ([]region.Remnant, error) {
			return s.Store.Remnants(ctx, class, s.spans, after, limit)
		})
		begun := time.Now()
		if err == nil {
			err = remove(ctx, s.removals(class, page))
		}
		if err != nil || len(page) < limit {
			return err
		}
		after = page[len(page)-1].Key
		pause(ctx, time.Since(begun))
	}
}

// removals notes what is left, and returns the writes that remove what is due.
func (s *search) removals(class region.Class, page []region.Remnant) (writes []region.Write) {
	for _, left := range page {
		ids := s.subjects.Of(class, left.Key, left.Claimant)
		for _, id := range ids {
			s.found[id] = true
		}
		switch {
		case !left.Due || len(ids) == 0:
		case class == region.Handle:
			writes = append(writes, region.Write{Op: region.ReleaseHandle, Key: left.Key, Value: left.Claimant, Obeys: ids[0]})
		default:
			writes = append(writes, region.Write{Op: region.DeleteRecord, Of: class, Key: left.Key, Obeys: ids[0]})
		}
	}
	return writes
}

// release releases the handles that this region owns. It also asks the owners of those that only it knows to be erased, as
// their prefix is pinned. What is refused is found again.
func (s *search) release(ctx context.Context, writes []region.Write) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	pins, peers := s.Tracker.Look().Pins(), handles.Peers{Wait: releaseWait}
	var all errgroup.Group
	all.SetLimit(releaseAtOnce)
	for _, w := range writes {
		all.Go(func() error {
			switch {
			case s.Handles.Owns(w.Key):
				_, _ = s.Handles.Decide(ctx, w, peers)
			case w.Value != "" && (pins.Keep(region.Profile, w.Key) || pins.Keep(region.Profile, w.Value+"/")):
				_, _ = s.Handles.Commit(ctx, region.Write{Op: region.Atomic, Lines: []region.Write{w}}, peers)
			}
			return nil
		})
	}
	return all.Wait()
}

func (s *search) conflicts(ctx context.Context) error {
	for {
		n, err := within(ctx, func(ctx context.Context) (int64, error) {
			return s.Store.EraseConflicts(ctx, s.ids, s.spans, pageConflicts)
		})
		if err != nil || n < pageConflicts {
			return err
		}
	}
}
