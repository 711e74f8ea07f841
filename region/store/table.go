package store

import (
	"context"
	"fmt"
	"iter"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

// classTable stores the rows of one data class. K is the type that identifies a row, and R is the type of its value.
type classTable[K comparable, R any] struct {
	tableLayout
	readBatcher[K, R]
	rowChangesOf     func(*state.Rows) map[K]*state.RowChange[R]
	queueChangedRows func(*bulk.Batch, map[K]*state.RowChange[R]) // queues the statements that store the changed rows
	toSnapshotRow    func(R) state.Row

	selectTagsOrFieldsSQL string // query for some of the tags or fields of records; "" for data classes that have neither
	selectKeyRangeSQL     string // query for the rows in a keyRange, in the order of state.Row
	selectDigestRowsSQL   string // query for each row's key and the text to hash when regions are compared
}

func (t *classTable[K, R]) queueWrites(b *bulk.Batch, rows *state.Rows) {
	t.queueChangedRows(b, t.rowChangesOf(rows))
}

// queueReads implements dataClassStore. For a tag or field it loads the whole record, so that later reads hit the
// cache, unless the record is large or its other rows might have to be read from disk. An index build caches nothing.
func (t *classTable[K, R]) queueReads(b *pgx.Batch, rows *state.Rows) {
	cells := t.rowChangesOf(rows)
	if len(cells) == 0 {
		return
	}
	t.startKeyScan()
	missing := t.cache.FillFromCache(cells)
	if len(missing.Keys) == 0 {
		return
	}
	if rows.IndexChange != nil || t.selectTagsOrFieldsSQL != "" && t.store.cold.isCold() {
		missing.KeysToLoadFully = nil
	}
	sql, args := t.selectByKeysSQL, []any{missing.Keys}
	if t.selectTagsOrFieldsSQL != "" {
		sql, args = t.selectTagsOrFieldsSQL, []any{missing.KeysToLoadFully, rowcache.MaxRowsPerKey + 1, missing.Keys, missing.MemberNames}
	}
	b.Queue(sql, args...).Query(func(rows pgx.Rows) error {
		found, err := collectByKey(rows, t.scan)
		if err == nil {
			t.cache.FillMissing(missing, found)
		}
		return err
	})
}

func (t *classTable[K, R]) snapshotRows(s *Snapshot, keys keyRange) iter.Seq2[state.Row, error] {
	return snapshotRows(s, t.class, keys, t.selectKeyRangeSQL, t.scan, t.toSnapshotRow)
}

func (t *classTable[K, R]) forEachDigestRow(ctx context.Context, tx pgx.Tx, visit func(key string, row []byte)) error {
	rows, _ := tx.Query(ctx, t.selectDigestRowsSQL)
	defer rows.Close()
	for rows.Next() {
		texts := rows.RawValues()
		visit(string(texts[0]), texts[1])
	}
	return rows.Err()
}

// selectMembersSQL returns a query for tags or fields of records. It selects the first $2 rows of each key in $1. It
// also selects specific tags or fields, whose keys and names are in the parallel arrays $3 and $4. A plain UNION
// would allocate a hash table in each call.
func selectMembersSQL(table, member, columns string) string {
	return fmt.Sprintf(`
		select distinct on (key, %[2]s, origin) * from (
			select t.* from unnest($1::text[]) as whole(key) cross join lateral (
				select %[3]s from %[1]s where %[1]s.key = whole.key order by %[2]s limit $2) t
			union all
			select t.* from unnest($3::text[], $4::text[]) as want(key, member) cross join lateral (
				select %[3]s from %[1]s where %[1]s.key = want.key and %[1]s.%[2]s = want.member offset 0) t
		) found order by key, %[2]s, origin`, table, member, columns)
}
