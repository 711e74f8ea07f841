package store

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// listKeys returns the keys of up to r.Limit+1 records that are neither deleted nor expired. It gives up after skipping
// r.MaxSkippedRows rows of a table, and then returns the last examined key as stoppedAt.
func (l *tableLayout) listKeys(ctx context.Context, tx pgx.Tx, r region.Range) (keys []string, stoppedAt string, err error) {
	from, below := r.Bounds()
	if l.packedTable == "" {
		return queryKeys(ctx, tx, l.listByLookupsSQL, r, from, below)
	}
	packed, packedStop, err := queryKeys(ctx, tx, l.listPackedSQL, r, from, below)
	if err != nil {
		return nil, "", err
	}
	end, compare := packedStop, strings.Compare
	if len(packed) > r.Limit {
		end = packed[r.Limit]
	}
	if r.Descending {
		from, compare = cmp.Or(end, from), func(a, b string) int { return strings.Compare(b, a) }
	} else {
		below = cmp.Or(end, below)
	}
	keys, stoppedAt, err = queryKeys(ctx, tx, l.listByLookupsSQL, r, from, below)
	keys = append(keys, slices.DeleteFunc(packed, func(key string) bool { return stoppedAt != "" && compare(key, stoppedAt) > 0 })...)
	if slices.SortFunc(keys, compare); len(keys) > r.Limit {
		return keys[:r.Limit+1], "", err
	}
	return keys, cmp.Or(stoppedAt, packedStop), err
}

// queryKeys lists the keys of one table in [from, below). The query takes r.Limit, r.MaxSkippedRows and the time as
// $1, $2 and $4. It selects the visible keys, and the one at which it gives up.
func queryKeys(ctx context.Context, tx pgx.Tx, sql func(within, order string) string, r region.Range, from, below string) (keys []string, stoppedAt string, err error) {
	order := "asc"
	within, args := "key >= $3", []any{r.Limit, r.MaxSkippedRows, from, string(region.ExpiryAt(r.Now))}
	if below != "" {
		within, args = within+" and key < $5", append(args, below)
	}
	if r.Descending {
		order = "desc"
	}
	rows, _ := tx.Query(ctx, sql(within, order), args...)
	var key string
	var visible bool
	_, err = pgx.ForEachRow(rows, []any{&key, &visible}, func() error {
		if visible && stoppedAt == "" {
			keys = append(keys, key)
		} else {
			stoppedAt = cmp.Or(stoppedAt, key)
		}
		return nil
	})
	return keys, stoppedAt, err
}

// listPackedSQL returns a query that scans the packed records. Usually none has expired, which it checks once.
func (l *tableLayout) listPackedSQL(within, order string) string {
	return fmt.Sprintf(`select key, visible from (select *, count(*) filter (where not visible) over (rows unbounded preceding) as skipped from (
			select key, %s as visible from %s p where %s order by key %s limit $1::bigint + 1 + $2::bigint) scanned) counted
		where visible or skipped >= $2 limit $1 + 1`, l.isUnexpiredSQL("p.key", "$4"), l.packedTable, within, order)
}

// isUnexpiredSQL returns a condition that the record with the given key has not expired by the given time.
func (l *tableLayout) isUnexpiredSQL(key, now string) string {
	return fmt.Sprintf("(coalesce((select min(value) from life where %s) > %s, true) or coalesce((%s) > %[2]s, true))", whereIsExpiryRow, now, l.expirySQL(key))
}

// listByLookupsSQL returns a query that finds each key by a separate index lookup, because a scan would read every row
// of a record with many tags or fields.
func (l *tableLayout) listByLookupsSQL(within, order string) string {
	beyond := " and key > found"
	if order == "desc" {
		beyond = " and key < found"
	}
	return fmt.Sprintf(`with recursive page(found, visible, listed, skipped) as (
			select key, hidden = 0, (hidden = 0)::int, hidden from (%s) step
			union all
			select key, hidden = 0, listed + (hidden = 0)::int, skipped + hidden from page, lateral (%s) step
			where listed <= $1 and skipped < $2
		) select found, visible from page where visible or skipped >= $2 order by listed, skipped`,
		l.nextKeySQL(within, order), l.nextKeySQL(within+beyond, order))
}

// nextKeySQL returns a query for the first key that satisfies where, and for the number of rows that a listing skips at
// that key:
//
//   - 0 for a live record;
//   - 1 for a record that has expired by the time $4;
//   - the row count, capped at $2, for a deleted record.
//
// For speed, OFFSET 0 makes Postgres compute that number once, and the materialized CTE reads the tombstones once.
func (l *tableLayout) nextKeySQL(where, order string) string {
	rows := fmt.Sprintf("(select %s as key from %s) stored", cmp.Or(l.keyColumn, "key"), l.table)
	return fmt.Sprintf(`select key, case
			when (%[1]s) <= $4 then 1
			when (with life as materialized (select * from life where class = '%[6]s' and key = next.key)
				select true from (%[2]s) keys where key = next.key limit 1) then 0
			else (select count(*) from (select from %[3]s where key = next.key limit $2) counted)
		end as hidden from (select key from %[3]s where %[4]s order by key %[5]s limit 1) next offset 0`,
		l.expirySQL("next.key"), l.selectKeysSQL, rows, where, order, l.class)
}
