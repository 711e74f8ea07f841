package store

import (
	"context"
	"maps"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

func newCounters(s *Store) *table[string, crdt.Shares] {
	const rows = "select key, origin, p + taken_p, n + taken_n, taken_p, taken_n, born, ended from counter"
	cells := func(r *state.Rows) map[string]*state.RowChange[crdt.Shares] { return r.Counter }
	cache := rowcache.NewKeyTable(&s.cache, cells, rowcache.ValueOps[crdt.Shares]{
		Measure:       func(c crdt.Shares) (rows, bytes int) { return min(len(c), 1), 64 + 128*len(c) },
		CloneForWrite: maps.Clone[crdt.Shares],
	})
	return &table[string, crdt.Shares]{
		tableLayout: tableLayout{
			class: region.Counter, table: "counter",
			selectKeys:   "select key from counter where ended is null",
			selectParts:  "select '', sum(p - n)::text from counter where key = wanted and ended is null group by key",
			selectReport: "select key, sum(p - n) as value from counter where ended is null group by key",
		},
		readBatcher: readBatcher[string, crdt.Shares]{store: s, cache: cache, selectByKeys: rows + " where key = any($1) order by key", scan: scanCounters},
		cells:       cells, put: putCounters, toRow: func(c crdt.Shares) state.Row { return state.Row{Counter: c} },
		selectRange:  rows + whereInRange("counter", "key") + " order by key, origin",
		selectDigest: "select key, concat_ws('|', origin, p, n) from counter where ended is null",
	}
}

// Counter reads a counter's value as a decimal number, or "" if the counter does not exist.
func (s *Store) Counter(ctx context.Context, key string) (value string, err error) {
	err = s.classes.counter.forEachRow(ctx, key, func(_ string, c crdt.Shares) {
		if c.Exists() {
			value = c.Value().String()
		}
	})
	return value, err
}

var (
	upsertCounters = newInsert("counter", "key text, origin text, p bigint, n bigint, taken_p bigint, taken_n bigint, born bigint, ended text",
		`on conflict (key, origin) do update set p = excluded.p, n = excluded.n,
			taken_p = excluded.taken_p, taken_n = excluded.taken_n, born = excluded.born, ended = excluded.ended`)
	deleteCounters = deleteSQL("counter", "key text, origin text")
)

// shareRows collects rows of the counter table, one slice per column, for a bulk statement.
type shareRows struct {
	keys, origins          []string
	ps, ns, takenP, takenN []int64
	born                   []uint64
	ended                  []*string
}

func (c *shareRows) add(key string, origin crdt.Origin, s crdt.Share) {
	c.keys, c.origins = append(c.keys, key), append(c.origins, origin.String())
	c.ps, c.ns = append(c.ps, s.Left().P), append(c.ns, s.Left().N)
	c.takenP, c.takenN = append(c.takenP, s.Taken.P), append(c.takenN, s.Taken.N)
	c.born, c.ended = append(c.born, s.Born), append(c.ended, vectorColumn(s.Ended))
}

func putCounters(b *pgx.Batch, cells map[string]*state.RowChange[crdt.Shares]) {
	var put, gone shareRows
	for key, cell := range cells {
		for origin, share := range cell.Old {
			if _, remains := cell.New[origin]; !remains {
				gone.add(key, origin, share)
			}
		}
		for origin, share := range cell.New {
			if !share.Equal(cell.Old[origin]) {
				put.add(key, origin, share)
			}
		}
	}
	if len(gone.keys) > 0 {
		b.Queue(deleteCounters, gone.keys, gone.origins)
	}
	if len(put.keys) > 0 {
		upsertCounters.queue(b, put.keys, put.origins, put.ps, put.ns, put.takenP, put.takenN, put.born, put.ended)
	}
}

// scanCounters decodes rows of the counter table, and calls each once per counter. It expects the columns key, origin
// and the fields of crdt.Share.
func scanCounters(rows pgx.Rows, each func(key, name string, c crdt.Shares) error) error {
	var (
		key, last string
		origin    crdt.Origin
		share     crdt.Share
		ended     pgtype.Text
		parsed    = vectorCache{}
		c         crdt.Shares
	)
	columns := []any{&key, scanOrigin(&origin), &share.P, &share.N, &share.Taken.P, &share.Taken.N, &share.Born, &ended}
	_, err := pgx.ForEachRow(rows, columns, func() (err error) {
		if share.Ended, err = parsed.parse(ended); err != nil {
			return err
		}
		if c != nil && key != last {
			err, c = each(last, "", c), nil
		}
		if c == nil {
			last, c = key, crdt.Shares{}
		}
		c[origin] = share
		return err
	})
	if err != nil || c == nil {
		return err
	}
	return each(last, "", c)
}
