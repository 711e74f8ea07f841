package store

import (
	"context"
	"maps"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

func newCounters(s *Store) *table[string, crdt.Counter] {
	const rows = "select key, origin, p, n from counter"
	cells := func(r *state.Rows) map[string]*state.Cell[crdt.Counter] { return r.Counter }
	cache := rowcache.Single(&s.cache, cells, rowcache.Values[crdt.Counter]{
		Measure: func(c crdt.Counter) (rows, bytes int) { return min(len(c), 1), 64 + 96*len(c) },
		Edit:    maps.Clone[crdt.Counter],
	})
	return &table[string, crdt.Counter]{
		layout: layout{
			class: region.Counter, table: "counter",
			keys:  "select key from counter",
			parts: "select '', sum(p - n)::text from counter where key = wanted group by key",
		},
		batcher: batcher[string, crdt.Counter]{store: s, cache: cache, sql: rows + " where key = any($1) order by key", scan: scanCounters},
		cells:   cells, put: putCounters, row: func(c crdt.Counter) state.Row { return state.Row{Counter: c} },
		all:    rows + " order by key, origin",
		common: "select key, concat_ws('|', origin, p, n) from counter",
	}
}

// Counter reads a counter's value as a decimal number; one never changed is 0.
func (s *Store) Counter(ctx context.Context, key string) (value string, err error) {
	value = "0"
	err = s.classes.counter.each(ctx, key, func(_ string, c crdt.Counter) {
		value = c.Value().String()
	})
	return value, err
}

var intoCounter = into("counter", "key text, origin text, p bigint, n bigint", "on conflict (key, origin) do update set p = excluded.p, n = excluded.n")

func putCounters(b *pgx.Batch, cells map[string]*state.Cell[crdt.Counter]) {
	var (
		keys, origins []string
		ps, ns        []int64
	)
	for key, cell := range cells {
		for origin, pn := range cell.Now {
			if pn == cell.Was[origin] {
				continue
			}
			keys, origins = append(keys, key), append(origins, origin.String())
			ps, ns = append(ps, pn.P), append(ns, pn.N)
		}
	}
	if len(keys) > 0 {
		intoCounter.insert(b, keys, origins, ps, ns)
	}
}

// scanCounters takes the columns key, origin, p and n.
func scanCounters(rows pgx.Rows, each func(key, name string, c crdt.Counter) error) error {
	var (
		key, last string
		origin    crdt.Origin
		pn        crdt.PN
		c         crdt.Counter
	)
	_, err := pgx.ForEachRow(rows, []any{&key, scanOrigin(&origin), &pn.P, &pn.N}, func() (err error) {
		if c != nil && key != last {
			err, c = each(last, "", c), nil
		}
		if c == nil {
			last, c = key, crdt.Counter{}
		}
		c[origin] = pn
		return err
	})
	if err != nil || c == nil {
		return err
	}
	return each(last, "", c)
}
