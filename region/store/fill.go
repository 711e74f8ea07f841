package store

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// Fill sets every row that rows wants, from the cache or by one round trip to the database. Unlisted tags and fields take another.
func (w *Session) Fill(ctx context.Context, rows *state.Rows) error {
	if err := w.listMembers(ctx, rows); err != nil {
		return err
	}
	batch := &pgx.Batch{}
	for class := range rows.Lives {
		w.store.classes.lives[class].fill(batch, rows)
	}
	for _, class := range w.store.classes.all() {
		class.fill(batch, rows)
	}
	queueAnswers(batch, rows.Once)
	queueErasures(batch, rows.Erasures)
	if batch.Len() == 0 {
		return nil
	}
	return unavailable("read the rows of a group", w.conn.SendBatch(ctx, batch).Close())
}

// listMembers adds the tags and fields that rows wants and cannot name.
func (w *Session) listMembers(ctx context.Context, rows *state.Rows) error {
	keys, most := map[region.Class][]string{}, map[region.Class][]int64{}
	for ref, n := range rows.Unlisted() {
		keys[ref.Class], most[ref.Class] = append(keys[ref.Class], ref.Key), append(most[ref.Class], int64(n))
	}
	for class := range keys {
		found, _ := w.conn.Query(ctx, "select wanted, name from unnest($1::text[], $2::bigint[]) asked(wanted, most) cross join lateral ("+
			w.store.classes.of(class).members+" limit most) member(name)", keys[class], most[class])
		var m state.Member
		if _, err := pgx.ForEachRow(found, []any{&m.Key, &m.Name}, func() error { rows.WantMember(class, m); return nil }); err != nil {
			return unavailable("list the members of records", err)
		}
	}
	return nil
}

// queueRows writes the rows that have changed: one statement for each class.
func (w *Session) queueRows(b *pgx.Batch, rows *state.Rows) {
	s := w.store
	if rows.Format > w.head.Format {
		s.deletions.Store(true) // before readers can see it
		b.Queue(refuseOlderBuilds, schemaOf(rows.Format))
	}
	for class := range rows.Lives {
		s.classes.lives[class].write(b, rows)
	}
	for _, class := range s.classes.all() {
		before := b.Len()
		class.write(b, rows)
		if b.Len() > before && class.about().schema > 0 {
			b.Queue(refuseOlderBuilds, class.about().schema)
		}
	}
	queueNewAnswers(b, rows.Once)
	putErasures(b, rows.Erasures)
	s.spellings.addAll(rows.Handle)
}
