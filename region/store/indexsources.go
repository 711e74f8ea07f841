package store

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
)

// selectPrefsSources lists up to $3 prefs records with the prefix $2 after the key $1, with an index lookup for each unpacked one.
// The size estimates what the writer loads: the indexed fields $4, and the first field, which shows the layout.
// The placeholder is the condition that a field is not soft-deleted.
const selectPrefsSources = `with recursive packed as materialized (
		select key, 64 + octet_length(fields) as bytes from prefs_packed where key > $1 and key >= $2 order by key limit $3
	), page(found, n) as (
		select (select min(key) from prefs_field where key > $1 and key >= $2), 1
		union all
		select (select min(key) from prefs_field where key > found), n + 1 from page where n < $3 and starts_with(found, $2)
			and (found < (select max(key) from packed having count(*) = $3)) is not false
	) select found, '', (select sum(64 + coalesce(octet_length(value), 0)) from (
		(select value from prefs_field where key = found order by field limit 1)
		union all
		select (select value from prefs_field where key = found and field = name) from unnest($4::text[]) name) loaded),
		(select true from prefs_field where key = found and %s order by field limit 1) is null
	from page where starts_with(found, $2)
	union all select key, '', bytes, false from packed where starts_with(key, $2) order by 1 limit $3`

// IndexSourceRows returns up to limit stored rows with the prefix of d, starting after the given one. They include the rows of
// deleted records, and those without the suffix. A prefs record is listed once, and a tag or counter once for each log
// that has written it.
func (s *Store) IndexSourceRows(ctx context.Context, d index.Definition, after index.SourceRow, limit int) ([]index.SourceRow, error) {
	query, args := s.indexSourceQuery(d, after, limit)
	rows, _ := s.pool.Query(ctx, query, args...)
	var page []index.SourceRow
	var row index.SourceRow
	_, err := pgx.ForEachRow(rows, []any{&row.Key, &row.Member, &row.Bytes, &row.Deleted}, func() error {
		page = append(page, row)
		return nil
	})
	return page, wrapUnavailable("list the rows for an index", err)
}

func (s *Store) indexSourceQuery(d index.Definition, after index.SourceRow, limit int) (query string, args []any) {
	member, order, size := "''", "key", "0"
	switch d.Class {
	case region.Prefs:
		var names []string
		for _, field := range d.Fields {
			names = append(names, field.Name)
		}
		return fmt.Sprintf(selectPrefsSources, whereNotDeleted(region.Prefs, "prefs_field")), []any{after.Key, d.Prefix, limit, names}
	case region.Tags:
		member, order = "tag", "key, tag"
	case region.Profile:
		size = "coalesce(octet_length(value), 0)"
	}
	comparison := ">"
	if after.Key == "" {
		comparison, after.Key = ">=", d.Prefix
	}
	return fmt.Sprintf(`select *, false from (
		select key, %[1]s, %[2]s from %[3]s where (key, %[1]s) %[4]s ($1, $2) order by %[5]s limit (select $3::bigint)) page where starts_with(key, $4)`,
		member, size, s.classes.layoutOf(d.Class).table, comparison, order), []any{after.Key, after.Member, limit, d.Prefix}
}

// LastIndexSourceKey returns the highest key of the rows that IndexSourceRows lists, or "" if there are none.
func (s *Store) LastIndexSourceKey(ctx context.Context, d index.Definition) (key string, err error) {
	from, below := region.Range{Prefix: d.Prefix}.Bounds()
	query, args := "select coalesce(max(key), '') from "+s.classes.layoutOf(d.Class).storedKeysSQL()+" where key >= $1", []any{from}
	if below != "" {
		query, args = query+" and key < $2", append(args, below)
	}
	err = s.pool.QueryRow(ctx, query, args...).Scan(&key)
	return key, wrapUnavailable("find the last key for an index", err)
}
