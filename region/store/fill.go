package store

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region/state"
)

// Fill sets every row that rows wants, from the cache or by one round trip to the database.
func (w *Session) Fill(ctx context.Context, rows *state.Rows) error {
	batch := &pgx.Batch{}
	for _, class := range w.store.classes.all() {
		class.fill(batch, rows)
	}
	queueAnswers(batch, rows.Once)
	if batch.Len() == 0 {
		return nil
	}
	return unavailable("read the rows of a group", w.conn.SendBatch(ctx, batch).Close())
}

// queueRows writes the rows that have changed: one statement for each class.
func (s *Store) queueRows(b *pgx.Batch, rows *state.Rows) {
	for _, class := range s.classes.all() {
		before := b.Len()
		class.write(b, rows)
		if b.Len() > before && class.about().schema > 0 {
			b.Queue(refuseOlderBuilds, class.about().schema)
		}
	}
	queueNewAnswers(b, rows.Once)
	s.spellings.addAll(rows.Handle)
}
