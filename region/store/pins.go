package store

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// pinTable has the prefixes of keys that stay in this region (I11), from the first one on: no other region has ever had such
// a key. The ledger says what is gone of them. known_pin has all pins that the region honours, whatever their home.
const pinTable = `create table if not exists pin (
	prefix text collate "C" primary key,
	since  timestamptz not null default clock_timestamp()
);
create table if not exists known_pin (
	prefix text collate "C" primary key,
	home   text not null
);
do $$ begin
	if not exists (select from pg_attribute where attrelid = 'ledger'::regclass and attname = 'lost') then
		alter table ledger add column lost bigint not null default 0;
	end if;
end $$`

// readPins reads which keys stay in this region.
func (s *Store) readPins(ctx context.Context, q querier) (region.Pins, error) {
	rows, _ := q.Query(ctx, "select prefix from pin")
	prefixes, err := pgx.CollectRows(rows, pgx.RowTo[string])
	pins := region.Pins{}
	for _, prefix := range prefixes {
		pins[prefix] = s.cfg.Region
	}
	return pins, err
}

func (w *Session) loadPins(ctx context.Context) (err error) {
	w.pins, err = w.store.readPins(ctx, w.conn)
	return unavailable("read the pinned keys", err)
}

// Pins are the keys that stay in this region.
func (w *Session) Pins() region.Pins { return w.pins }

// Pin makes keys with these prefixes stay in this region, but for those that some have already. The caller sees to it that no
// other region accepts such keys any more, and that all they have written is applied here. It returns a table that has
// such a key for each of the others.
func (w *Session) Pin(ctx context.Context, prefixes []string) (shared map[string]string, err error) {
	if shared, err = w.usedPrefixes(ctx, prefixes); err != nil {
		return nil, err
	}
	free := slices.DeleteFunc(slices.Clone(prefixes), func(prefix string) bool { return shared[prefix] != "" })
	if len(free) == 0 {
		return shared, nil
	}
	batch := &pgx.Batch{}
	batch.Queue("insert into pin (prefix) select unnest($1::text[]) on conflict do nothing", free)
	batch.Queue(refuseOlderBuilds, textSchema) // whose snapshots would have such keys
	if err := w.conn.SendBatch(ctx, batch).Close(); err != nil {
		return nil, unavailable("pin keys", err)
	}
	w.pins = maps.Clone(w.pins)
	for _, prefix := range free {
		w.pins[prefix] = w.store.cfg.Region
	}
	return shared, nil
}

// Unpin ends the pins of those of these prefixes under which no record or tombstone is left.
func (w *Session) Unpin(ctx context.Context, prefixes []string) error {
	used, err := w.usedPrefixes(ctx, prefixes)
	free := slices.DeleteFunc(slices.Clone(prefixes), func(prefix string) bool { return used[prefix] != "" })
	if err != nil || len(free) == 0 {
		return err
	}
	if _, err := w.conn.Exec(ctx, "delete from pin where prefix = any($1)", free); err != nil {
		return unavailable("unpin keys", err)
	}
	w.pins = maps.Clone(w.pins)
	maps.DeleteFunc(w.pins, func(prefix, _ string) bool { return slices.Contains(free, prefix) })
	return nil
}

// KnownPins reads what SetKnownPins has stored.
func (w *Session) KnownPins(ctx context.Context) (pins region.Pins, err error) {
	err = w.conn.QueryRow(ctx, "select coalesce(json_object_agg(prefix, home), '{}') from known_pin").Scan(&pins)
	return pins, unavailable("read the known pins", err)
}

// SetKnownPins stores all pins that the region honours.
func (w *Session) SetKnownPins(ctx context.Context, pins region.Pins) error {
	var prefixes, homes []string
	for prefix, home := range pins {
		prefixes, homes = append(prefixes, prefix), append(homes, home)
	}
	batch := &pgx.Batch{}
	batch.Queue("delete from known_pin")
	batch.Queue("insert into known_pin (prefix, home) select * from unnest($1::text[], $2::text[])", prefixes, homes)
	return unavailable("save the known pins", w.conn.SendBatch(ctx, batch).Close())
}

// usedPrefixes returns, for each of these prefixes that some key has, a table with such a key.
func (w *Session) usedPrefixes(ctx context.Context, prefixes []string) (map[string]string, error) {
	var of, spelled []string
	for _, prefix := range prefixes {
		for _, s := range append(region.Spellings(prefix), prefix) {
			of, spelled = append(of, prefix), append(spelled, s)
		}
	}
	rows, _ := w.conn.Query(ctx, w.store.classes.sharedPrefixes(), of, spelled)
	used := map[string]string{}
	var prefix, table string
	_, err := pgx.ForEachRow(rows, []any{&prefix, &table}, func() error { used[prefix] = table; return nil })
	return used, unavailable("look for keys with a prefix", err)
}

// sharedPrefixes names a table that has a key with a prefix. It looks at one key of each table.
func (c *classes) sharedPrefixes() string {
	return "select prefix, name from unnest($1::text[], $2::text[]) as wanted(prefix, spelled) cross join lateral (" +
		c.sql(" union all ", func(l *layout) string {
			if !l.class.Pinnable() {
				return ""
			}
			return fmt.Sprintf(`select '%[1]s', (select key from %[1]s where key >= spelled order by key limit 1)
				union all select 'life', (select key from life where class = '%[2]s' and key >= spelled order by key limit 1)`, l.table, l.class)
		}) + ") next(name, key) where starts_with(key, spelled)"
}
