package store

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// readPinnedPrefixes reads the key prefixes that are pinned to this region.
func (s *Store) readPinnedPrefixes(ctx context.Context, q querier) (region.Pins, error) {
	rows, _ := q.Query(ctx, "select prefix from pin")
	prefixes, err := pgx.CollectRows(rows, pgx.RowTo[string])
	pins := region.Pins{}
	for _, prefix := range prefixes {
		pins[prefix] = s.cfg.Region
	}
	return pins, err
}

func (w *Session) loadPinnedPrefixes(ctx context.Context) (err error) {
	w.pinnedPrefixes, err = w.store.readPinnedPrefixes(ctx, w.conn)
	return wrapUnavailable("read the pinned keys", err)
}

// PinnedPrefixes returns the key prefixes that are pinned to this region.
func (w *Session) PinnedPrefixes() region.Pins { return w.pinnedPrefixes }

// PinPrefixesToRegion records that keys with the given prefixes are stored only in this region. It skips a prefix under which
// replicated keys already exist. The result maps each skipped prefix to a table that holds such a key.
//
// The caller must ensure that the other regions no longer accept keys with these prefixes, and that all their earlier
// writes are applied here.
func (w *Session) PinPrefixesToRegion(ctx context.Context, prefixes []string) (tableBySkippedPrefix map[string]string, err error) {
	if tableBySkippedPrefix, err = w.findPrefixesInUse(ctx, prefixes); err != nil {
		return nil, err
	}
	free := slices.DeleteFunc(slices.Clone(prefixes), func(prefix string) bool { return tableBySkippedPrefix[prefix] != "" })
	if len(free) == 0 {
		return tableBySkippedPrefix, nil
	}
	batch := &pgx.Batch{}
	batch.Queue("insert into pin (prefix) select unnest($1::text[]) on conflict do nothing", free)
	batch.Queue(raiseSchemaVersion, textSchemaVersion) // Lock out older builds, whose snapshots would leak pinned keys to other regions.
	if err := w.conn.SendBatch(ctx, batch).Close(); err != nil {
		return nil, wrapUnavailable("pin keys", err)
	}
	w.pinnedPrefixes = maps.Clone(w.pinnedPrefixes)
	for _, prefix := range free {
		w.pinnedPrefixes[prefix] = w.store.cfg.Region
	}
	return tableBySkippedPrefix, nil
}

// UnpinUnusedPrefixes lifts the restriction of the given key prefixes to this region. It skips a prefix under which a record or
// tombstone remains.
func (w *Session) UnpinUnusedPrefixes(ctx context.Context, prefixes []string) error {
	used, err := w.findPrefixesInUse(ctx, prefixes)
	free := slices.DeleteFunc(slices.Clone(prefixes), func(prefix string) bool { return used[prefix] != "" })
	if err != nil || len(free) == 0 {
		return err
	}
	if _, err := w.conn.Exec(ctx, "delete from pin where prefix = any($1)", free); err != nil {
		return wrapUnavailable("unpin keys", err)
	}
	w.pinnedPrefixes = maps.Clone(w.pinnedPrefixes)
	maps.DeleteFunc(w.pinnedPrefixes, func(prefix, _ string) bool { return slices.Contains(free, prefix) })
	return nil
}

// ReadAllRegionPins reads which key prefixes are pinned to which region.
func (w *Session) ReadAllRegionPins(ctx context.Context) (pins region.Pins, err error) {
	err = w.conn.QueryRow(ctx, "select coalesce(json_object_agg(prefix, home), '{}') from known_pin").Scan(&pins)
	return pins, wrapUnavailable("read the known pins", err)
}

// SaveAllRegionPins replaces the stored list of which key prefixes are pinned to which region.
func (w *Session) SaveAllRegionPins(ctx context.Context, pins region.Pins) error {
	var prefixes, homes []string
	for prefix, home := range pins {
		prefixes, homes = append(prefixes, prefix), append(homes, home)
	}
	batch := &pgx.Batch{}
	batch.Queue("delete from known_pin")
	batch.Queue("insert into known_pin (prefix, home) select * from unnest($1::text[], $2::text[])", prefixes, homes)
	return wrapUnavailable("save the known pins", w.conn.SendBatch(ctx, batch).Close())
}

// findPrefixesInUse maps each given prefix that is in use to the name of a table that holds a key with that prefix.
func (w *Session) findPrefixesInUse(ctx context.Context, prefixes []string) (map[string]string, error) {
	var of, spelled []string
	for _, prefix := range prefixes {
		for _, s := range append(region.UnicodeForms(prefix), prefix) {
			of, spelled = append(of, prefix), append(spelled, s)
		}
	}
	rows, _ := w.conn.Query(ctx, w.store.classes.prefixesInUseSQL(), of, spelled)
	used := map[string]string{}
	var prefix, table string
	_, err := pgx.ForEachRow(rows, []any{&prefix, &table}, func() error { used[prefix] = table; return nil })
	return used, wrapUnavailable("look for keys with a prefix", err)
}

// prefixesInUseSQL returns a query for the tables that hold a key with one of the given prefixes.
func (c *dataClassStores) prefixesInUseSQL() string {
	return "select prefix, name from unnest($1::text[], $2::text[]) as wanted(prefix, spelled) cross join lateral (" +
		c.joinSQLFragments(" union all ", func(l *tableLayout) string {
			if !l.class.Pinnable() {
				return ""
			}
			return fmt.Sprintf(`select '%[3]s', (select key from %[1]s where key >= spelled order by key limit 1)
				union all select 'life', (select key from life where class = '%[2]s' and key >= spelled order by key limit 1)`, l.storedKeysSQL(), l.class, strings.TrimSuffix(l.table, "_field"))
		}) + ") next(name, key) where starts_with(key, spelled)"
}
