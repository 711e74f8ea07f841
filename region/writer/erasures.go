package writer

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// loadErasures reads the subjects that are being deleted.
func (w *Writer) loadErasures(ctx context.Context) error {
	w.erasing = region.Subjects{}
	for after := (store.Erasure{}); w.session.Head().Format >= region.ErasureFormat; {
		page, err := w.store.Erasures(ctx, region.Deleting, after, 1000)
		if err != nil || len(page) == 0 {
			return err
		}
		for _, after = range page {
			w.erasing.Add(after.ID, after.Subject)
		}
	}
	return nil
}

// noteErasures takes up what a commit has changed of them.
func (w *Writer) noteErasures(c *store.Commit) {
	if c.Account.DropConflicts {
		w.cfg.Logger.Warn("deleted all conflicts: this database has missed an erasure, and cannot tell which of them have its subject")
	}
	for id, cell := range c.Rows.Erasures {
		if cell.Was != cell.Now && cell.Was.In(region.Deleting) {
			w.erasing.Remove(id, cell.Was.Subject)
		}
		if cell.Was != cell.Now && cell.Now.In(region.Deleting) {
			w.erasing.Add(id, cell.Now.Subject)
		}
	}
}

// nameRound is a round through the released handles.
type nameRound struct {
	next  time.Time     // when it begins
	read  time.Duration // that its searches took
	after string        // the last name
}

// forgetNames deletes the next rows of released handles that every region has. It begins with the first erasure: older builds
// need these rows.
func (h *housekeeper) forgetNames(ctx context.Context) (more bool, err error) {
	r, w, now, view := &h.names, h.writer, time.Now(), h.writer.tracker.Look()
	if now.Before(r.next) || view.Local() == nil || view.Local().Format < region.ErasureFormat || !view.HearsAll() {
		return false, nil
	}
	page, err := w.store.Released(ctx, r.after, h.rows)
	if r.read += time.Since(now); err != nil || len(page) == 0 {
		*r = nameRound{next: now.Add(max(fieldsEvery, 20*r.read))}
		return false, err
	}
	r.after = page[len(page)-1].Key
	stable := view.Stable()
	if page = slices.DeleteFunc(page, func(p store.Part) bool { return stable[p.Origin] < p.Seq }); len(page) == 0 {
		return true, nil
	}
	return true, h.turn(ctx, func(ctx context.Context) (int, error) { return len(page), w.forgetNames(ctx, page) })
}

func (w *Writer) forgetNames(ctx context.Context, released []store.Part) error {
	rows := state.NewRows()
	for _, p := range released {
		rows.Want(&region.Write{Op: region.ReleaseHandle, Key: p.Key})
	}
	return w.tidy(ctx, rows, func(cycle *state.Cycle) crdt.Stamp {
		for _, p := range released {
			cycle.ForgetName(p.Key, p.Meta)
		}
		return 0
	})
}
