package store

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// spanned selects up to $4 values of a column of a table that are within the spans in two parameters, and after $3.
func spanned(table, column, from, below string) string {
	return fmt.Sprintf(`select found from unnest(%[3]s::text[], %[4]s::text[]) span(low, high) cross join lateral (
		select distinct %[2]s from %[1]s and %[2]s >= low and %[2]s > $3 and %[2]s < high order by %[2]s limit $4) rows(found)`, table, column, from, below)
}

func bounds(spans []region.Span) (from, below []string) {
	for _, s := range spans {
		from, below = append(from, s.From), append(below, s.Below)
	}
	return from, below
}

// Remnants reads the next records of a class, after a key, that are within the spans and have any row. It finds handles
// only by their names: see Claimed.
func (s *Store) Remnants(ctx context.Context, class region.Class, spans region.Spans, after string, limit int) ([]region.Remnant, error) {
	if class == region.Handle {
		return s.findRemnants(ctx, handleRemnants(), spans.Names, after, limit)
	}
	return s.findRemnants(ctx, s.classes.of(class).remnants(), spans.Keys, after, limit)
}

// claimantIndex lets Claimed go on within the names of one claimant. It replaces an index of older builds, and serves them too.
// While a backup or a report reads the table, the old index is left to the next start.
const claimantIndex = `do $$ begin if to_regclass('handle_claims') is null then
create index handle_claims on handle (claimant collate "C", name) where claimant is not null;
end if;
begin drop index if exists handle_claimant; exception when lock_not_available then null; end;
end $$`

// Claimed reads the next handles whose claimant is within the spans, in the order of claimant and name.
func (s *Store) Claimed(ctx context.Context, spans []region.Span, after region.Remnant, limit int) ([]region.Remnant, error) {
	return s.findRemnants(ctx, `select name, claimant, true from unnest($1::text[], $2::text[]) span(low, high) cross join lateral (
		select name, claimant from handle where claimant is not null and claimant collate "C" < high
			and (claimant collate "C", name) > (greatest(low collate "C", $3), case when low collate "C" > $3 then '' else $4 end)
		order by claimant collate "C", name limit $5) claimed limit $5`, spans, after.Claimant, after.Key, limit)
}

// findRemnants runs a query whose first two parameters are the bounds of spans.
func (s *Store) findRemnants(ctx context.Context, sql string, spans []region.Span, args ...any) ([]region.Remnant, error) {
	from, below := bounds(spans)
	rows, _ := s.pool.Query(ctx, sql, append([]any{from, below}, args...)...)
	page, err := pgx.CollectRows(rows, pgx.RowToStructByPos[region.Remnant])
	return page, unavailable("search for what is to be erased", err)
}

// remnants has a record due if it exists, has an expiry, or has rows that no tombstone takes along.
func (l *layout) remnants() string {
	life := fmt.Sprintf("life where class = '%s'", l.class)
	return fmt.Sprintf(`select found, '', exists (select from (%[1]s) keys where key = found)
			or exists (select from %[2]s and key = found and %[3]s) or not exists (select from %[2]s and key = found)
		from (%[4]s union %[5]s order by 1 limit $4) page order by 1`,
		l.keys, life, ends, spanned(l.table+" where true", "key", "$1", "$2"), spanned(life, "key", "$1", "$2"))
}

func handleRemnants() string {
	return `select name, coalesce(claimant, ''), not (` + released + `) from handle where name = any(array(` +
		spanned("handle where true", "name", "$1", "$2") + ` order by 1 limit $4)) order by name`
}

// EraseConflicts deletes up to limit conflicts that are within the spans, or about a handle without a claimant. It deletes none,
// and returns region.ErrMovedOn, unless all these erasures are still deleting.
func (s *Store) EraseConflicts(ctx context.Context, ids []string, spans region.Spans, limit int64) (erased int64, err error) {
	keys, keysEnd := bounds(spans.Keys)
	names, namesEnd := bounds(spans.Names)
	claimants, claimantsEnd := bounds(spans.Claimants)
	movedOn := false
	err = s.pool.QueryRow(ctx, `with moved as (select from erasure where id = any($1) and stage > 1), gone as (delete from conflicts where id = any(array(
		select id from unnest($3::text[], $4::text[]) span(low, high) cross join lateral (
			select id from conflicts where key collate "C" >= low and key collate "C" < high and class <> 'handle' limit $2) found
		union all
		select id from conflicts, split_part(coalesce(lost_value, ''), E'\t', 1) lost, split_part(coalesce(won_value, ''), E'\t', 1) won
		where class = 'handle' and (lost || won = '' or
			exists (select from unnest($5::text[], $6::text[]) span(low, high) where key collate "C" >= low and key collate "C" < high) or
			exists (select from unnest($7::text[], $8::text[]) span(low, high), unnest(array[lost, won]) claimant
				where claimant collate "C" >= low and claimant collate "C" < high))
		limit $2)) and not exists (select from moved) returning 1)
		select count(*), exists (select from moved) from gone`,
		ids, limit, keys, keysEnd, names, namesEnd, claimants, claimantsEnd).Scan(&erased, &movedOn)
	if movedOn {
		return 0, region.ErrMovedOn
	}
	return erased, unavailable("erase conflicts", err)
}

// Leftovers are the oldest rows that may tell of an erased subject without being found by it.
type Leftovers struct {
	Answer   time.Time   // when the oldest idempotency key was stored, by the database's clock; zero if there is none
	Released crdt.Vector // of each log, the first entry that has released a handle whose row is left
}

// Leftovers reads them.
func (s *Store) Leftovers(ctx context.Context) (l Leftovers, err error) {
	var at *time.Time
	if err = s.pool.QueryRow(ctx, "select min(at) from idempotency").Scan(&at); err == nil {
		l.Released, err = readVector(ctx, s.pool, "select origin, min(seq) from handle where "+released+" group by origin")
	}
	if at != nil {
		l.Answer = *at
	}
	return l, unavailable("look for old answers and released handles", err)
}

// Resample replaces the samples of keys and values that Postgres keeps for its planner, and shows in pg_stats. It leaves those of an empty table.
func (s *Store) Resample(ctx context.Context) error {
	tables := []string{"life", "conflicts", "idempotency", "erasure"}
	for _, class := range s.classes.all() {
		tables = append(tables, class.about().table)
	}
	rows, _ := s.pool.Query(ctx, `select distinct c.oid::regclass::text from pg_class c join pg_stats on tablename = relname and schemaname = current_schema()
		where (c.oid = any($1::text[]::regclass[]) or c.oid in (select relid from pg_partition_tree('entry')))
			and (most_common_vals is not null or histogram_bounds is not null)`, tables)
	sampled, err := pgx.CollectRows(rows, pgx.RowTo[string])
	for _, table := range sampled {
		if err == nil {
			_, err = s.pool.Exec(ctx, "analyze "+table)
		}
	}
	return unavailable("renew the planner's statistics", err)
}
