package writer

import (
	"context"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

// loadErasures reads the erasures (requests to delete a subject's data everywhere) that are currently deleting data,
// and indexes them by subject.
func (w *Writer) loadErasures(ctx context.Context) error {
	w.activeErasures = region.ErasureIndex{}
	for after := (store.Erasure{}); w.session.Head().MaxAppliedFormat >= format.Erasure; {
		page, err := w.store.Erasures(ctx, region.StageDeleting, after, 1000)
		if err != nil || len(page) == 0 {
			return err
		}
		for _, after = range page {
			w.activeErasures.Add(after.ID, after.Subject)
		}
	}
	return nil
}

// updateActiveErasures updates the in-memory index of data erasures in progress, for those that the commit c has moved into or
// out of the deleting stage.
func (w *Writer) updateActiveErasures(c *store.Commit) {
	if c.LedgerDelta.DeleteAllConflicts {
		w.cfg.Logger.Warn("deleted all conflicts: this database has missed an erasure, and cannot determine which of them contain its subject")
	}
	for id, cell := range c.Rows.Erasures {
		if cell.Old != cell.New && cell.Old.InStage(region.StageDeleting) {
			w.activeErasures.Remove(id, cell.Old.Subject)
		}
		if cell.Old != cell.New && cell.New.InStage(region.StageDeleting) {
			w.activeErasures.Add(id, cell.New.Subject)
		}
	}
}
