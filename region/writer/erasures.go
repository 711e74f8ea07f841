package writer

import (
	"context"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

// loadErasures reads the subjects of the erasures that are in the deleting stage.
func (w *Writer) loadErasures(ctx context.Context) error {
	w.erasing = region.ErasureIndex{}
	for after := (store.Erasure{}); w.session.Head().Format >= format.Erasure; {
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

// noteErasures updates w.erasing from the erasures that the commit c has changed.
func (w *Writer) noteErasures(c *store.Commit) {
	if c.Account.DropConflicts {
		w.cfg.Logger.Warn("deleted all conflicts: this database has missed an erasure, and cannot determine which of them contain its subject")
	}
	for id, cell := range c.Rows.Erasures {
		if cell.Old != cell.New && cell.Old.InStage(region.Deleting) {
			w.erasing.Remove(id, cell.Old.Subject)
		}
		if cell.Old != cell.New && cell.New.InStage(region.Deleting) {
			w.erasing.Add(id, cell.New.Subject)
		}
	}
}
