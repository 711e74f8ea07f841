package store

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// Fill sets every row that rows wants, from the cache or by one round trip to the database. Tags and fields that it cannot name may take another.
func (w *Session) Fill(ctx context.Context, rows *state.Rows) error {
	if err := rows.List(func(most map[region.Ref]int) (map[region.Ref][]string, error) { return w.listMembers(ctx, most) }); err != nil {
		return err
	}
	batch := &pgx.Batch{}
	for class := range rows.Lives {
		w.store.classes.lives[class].fill(batch, rows)
	}
	for _, class := range w.store.classes.all() {
		class.fill(batch, rows)
	}
	w.store.classes.fillSweep(batch, rows)
	queueAnswers(batch, rows.Once)
	queueErasures(batch, rows.Erasures)
	if batch.Len() == 0 {
		return nil
	}
	return unavailable("read the rows of a group", w.conn.SendBatch(ctx, batch).Close())
}

// listMembers returns the first tags or fields of records, from the cache if that has them.
func (w *Session) listMembers(ctx context.Context, wanted map[region.Ref]int) (map[region.Ref][]string, error) {
	names, classes := map[region.Ref][]string{}, &w.store.classes
	cached := map[region.Class]func(string) ([]string, bool){region.Tags: classes.tags.cache.Names, region.Prefs: classes.prefs.cache.Names}
	keys, most := map[region.Class][]string{}, map[region.Class][]int64{}
	for ref, n := range wanted {
		if all, known := cached[ref.Class](ref.Key); known {
			names[ref] = all[:min(len(all), n)]
		} else {
			keys[ref.Class], most[ref.Class] = append(keys[ref.Class], ref.Key), append(most[ref.Class], int64(n))
		}
	}
	for class := range keys {
		found, _ := w.conn.Query(ctx, "select wanted, name from unnest($1::text[], $2::bigint[]) asked(wanted, most) cross join lateral ("+
			classes.of(class).members+" limit most) member(name)", keys[class], most[class])
		ref, name := region.Ref{Class: class}, ""
		if _, err := pgx.ForEachRow(found, []any{&ref.Key, &name}, func() error { names[ref] = append(names[ref], name); return nil }); err != nil {
			return nil, unavailable("list the members of records", err)
		}
	}
	return names, nil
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
		if class.about().class == rows.Sweep.Class {
			s.classes.writeSweep(b, rows)
			continue
		}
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
