package store

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// recordMemberColumns maps between the name of a record's member (a tag, field or text run) and its primary key columns.
type recordMemberColumns struct {
	nameExpr         string                   // SQL expression for the name of a tag, field or text run
	orderByColumns   string                   // primary key columns that identify a tag, field or text run within its record
	nameToColumnsSQL func(name string) string // returns SQL that converts a tag, field or text run name to primary key values
}

func memberColumnsOf(class region.Class) recordMemberColumns {
	if class == region.Text {
		return recordMemberColumns{"origin || ' ' || lpad(letter::text, 19, '0')", "origin, letter", func(name string) string {
			return fmt.Sprintf("split_part(%[1]s, ' ', 1), ('0' || split_part(%[1]s, ' ', 2))::bigint", name)
		}}
	}
	column := map[region.Class]string{region.Tags: "tag", region.Prefs: "field"}[class]
	return recordMemberColumns{column, column, func(name string) string { return name }}
}

// ListRecordMembers returns the next page of the given records' tags, fields or text runs, including deleted ones that
// are not yet purged. keys must be sorted, and must not precede the page cursor after.
func (s *Store) ListRecordMembers(ctx context.Context, class region.Class, keys []string, after state.Member, limit int) ([]state.Member, error) {
	m := memberColumnsOf(class)
	rows, _ := s.pool.Query(ctx, fmt.Sprintf(`select wanted, name from unnest($1::text[]) wanted cross join lateral (
		select %s from %s where key = wanted and (%s) > (%s) order by %[3]s limit $4) member(name) limit $4`,
		m.nameExpr, s.classes.layoutOf(class).table, m.orderByColumns, m.nameToColumnsSQL("case when wanted = $2 then $3 else '' end")), keys, after.Key, after.Name, limit)
	members, err := pgx.CollectRows(rows, pgx.RowToStructByPos[state.Member])
	return members, wrapUnavailable("list the rows of deleted records", err)
}

// gcSweepQuery returns a query for the rows that garbage collection examines in this transaction. condition may use the
// JSON column "hidden": the version vector up to which the record's writes are deleted.
func (c *dataClassStores) gcSweepQuery(rows *state.Rows, columns, condition string) (sql string, args []any) {
	var keys, firsts, lasts, hidden []string
	for _, r := range rows.Sweep.Ranges {
		vector, _ := json.Marshal(rows.SoftDeletedUpTo(r)) // Marshaling a version vector cannot fail.
		keys, firsts, lasts, hidden = append(keys, r.Key), append(firsts, r.First), append(lasts, r.Last), append(hidden, string(vector))
	}
	m := memberColumnsOf(rows.Sweep.Class)
	return fmt.Sprintf(`select t.* from unnest($1::text[], $2::text[], $3::text[], $4::text[]::jsonb[]) swept(wanted, first, last, hidden) cross join lateral (
		select %s from %s where key = wanted and (%s) >= (%s) and (%[3]s) <= (%[5]s) and %s order by %[3]s offset 0) t`,
		columns, c.layoutOf(rows.Sweep.Class).table, m.orderByColumns, m.nameToColumnsSQL("first"), m.nameToColumnsSQL("last"), condition), []any{keys, firsts, lasts, hidden}
}

// queueGCSweepReads queues a query for the tags or fields that garbage collection examines in this transaction.
func (c *dataClassStores) queueGCSweepReads(b *pgx.Batch, rows *state.Rows) {
	switch rows.Sweep.Class {
	case region.Tags:
		sql, args := c.gcSweepQuery(rows, "key, tag, origin, ordinal, seq", "true")
		b.Queue(sql, args...).Query(func(found pgx.Rows) error { return scanTags(found, rowCollector(rows.Tags)) })
	case region.Prefs:
		sql, args := c.gcSweepQuery(rows, "key, field, value, stamp, origin, seq, ordinal", "true")
		b.Queue(sql, args...).Query(func(found pgx.Rows) error { return scanRegisters(found, rowCollector(rows.Prefs)) })
	}
}

func rowCollector[R any](cells map[state.Member]*state.RowChange[R]) func(key, name string, row R) error {
	return func(key, name string, row R) error {
		cells[state.Member{Key: key, Name: name}] = &state.RowChange[R]{Old: row, New: row}
		return nil
	}
}

// queueGCSweepDeletes queues a statement that purges the soft-deleted rows that garbage collection has selected.
func (c *dataClassStores) queueGCSweepDeletes(b *bulk.Batch, rows *state.Rows) {
	sql, args := c.gcSweepQuery(rows, "ctid", "seq <= (hidden ->> origin)::bigint")
	b.Queue("delete from "+c.layoutOf(rows.Sweep.Class).table+" where ctid = any(array("+sql+"))", args...)
}
