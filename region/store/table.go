package store

import (
	"context"
	"fmt"
	"iter"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

// table is a class whose rows are cells of a cycle. K names a row: a key, or a member of one.
type table[K comparable, R any] struct {
	layout
	batcher[K, R]
	cells func(*state.Rows) map[K]*state.Cell[R]
	put   func(*pgx.Batch, map[K]*state.Cell[R]) // writes those that have changed
	row   func(R) state.Row

	some   string // reads the first rows of whole keys, and single rows; "" if a key has one row
	all    string // reads the rows of a span in the order of state.Row
	common string // reads what regions have in common of each row: the key, and all else as text
}

func (t *table[K, R]) write(b *pgx.Batch, rows *state.Rows) { t.put(b, t.cells(rows)) }

// fill reads the whole set or object of a tag or a field, unless that is large, so that readers find it in the cache.
func (t *table[K, R]) fill(b *pgx.Batch, rows *state.Rows) {
	cells := t.cells(rows)
	if len(cells) == 0 {
		return
	}
	t.queueKeys(b)
	missing := t.cache.Fill(cells)
	if len(missing.Keys) == 0 {
		return
	}
	sql, args := t.sql, []any{missing.Keys}
	if t.some != "" {
		sql, args = t.some, []any{missing.Whole, rowcache.MaxRows + 1, missing.Keys, missing.Names}
	}
	b.Queue(sql, args...).Query(func(rows pgx.Rows) error {
		found, err := collect(rows, t.scan)
		if err == nil {
			t.cache.FillMissing(missing, found)
		}
		return err
	})
}

// pageKeys is how many rows are read for their keys at once, in about a millisecond.
const pageKeys = 1000

// queueKeys reads which keys a table has, a page each time, until the cache knows them all.
func (t *table[K, R]) queueKeys(b *pgx.Batch) {
	after, more := t.cache.NextKeys()
	if !more {
		return
	}
	next := fmt.Sprintf("select key from %s where key > $1 order by key limit %d", t.table, pageKeys)
	b.Queue(next, after).Query(func(rows pgx.Rows) error {
		keys, err := pgx.CollectRows(rows, pgx.RowTo[string])
		if err == nil {
			t.cache.AddKeys(keys, len(keys) < pageKeys)
		}
		return err
	})
}

func (t *table[K, R]) snapshot(s *Snapshot, keys span) iter.Seq2[state.Row, error] {
	return snapshotRows(s, t.class, keys, t.all, t.scan, t.row)
}

func (t *table[K, R]) digest(ctx context.Context, tx pgx.Tx, see func(key, row string)) error {
	rows, _ := tx.Query(ctx, t.common)
	var key, row string
	_, err := pgx.ForEachRow(rows, []any{&key, &row}, func() error {
		see(key, row)
		return nil
	})
	return err
}
