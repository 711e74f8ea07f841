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
// a key. The ledger says what is gone of them.
const pinTable = `create table if not exists pin (
	prefix text collate "C" primary key,
	since  timestamptz not null default clock_timestamp()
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
	var of, spelled []string
	for _, prefix := range prefixes {
		for _, s := range append(region.Spellings(prefix), prefix) {
			of, spelled = append(of, prefix), append(spelled, s)
		}
	}
	rows, _ := w.conn.Query(ctx, w.store.classes.sharedPrefixes(), of, spelled)
	shared = map[string]string{}
	var prefix, table string
	if _, err := pgx.ForEachRow(rows, []any{&prefix, &table}, func() error { shared[prefix] = table; return nil }); err != nil {
		return nil, unavailable("look for keys to pin", err)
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
