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

func newCounterTable(s *Store) *classTable[string, crdt.Shares] {
	const rows = "select key, origin, p + taken_p, n + taken_n, taken_p, taken_n, born, ended from counter"
	cells := func(r *state.Rows) map[string]*state.RowChange[crdt.Shares] { return r.Counter }
	cache := rowcache.NewKeyTable(&s.cache, cells, rowcache.ValueOps[crdt.Shares]{
		Measure:       func(c crdt.Shares) (rows, bytes int) { return min(len(c), 1), 64 + 128*len(c) },
		CloneForWrite: maps.Clone[crdt.Shares],
	})
	return &classTable[string, crdt.Shares]{
		tableLayout: tableLayout{
			class: region.Counter, table: "counter",
			selectKeysSQL:          "select key from counter where ended is null",
			selectRecordContentSQL: "select '', sum(p - n)::text from counter where key = wanted and ended is null group by key",
			selectForReportViewSQL: "select key, sum(p - n) as value from counter where ended is null group by key",
		},
		readBatcher:  readBatcher[string, crdt.Shares]{store: s, cache: cache, selectByKeysSQL: rows + " where key = any($1) order by key", scan: scanCounters},
		rowChangesOf: cells, queueChangedRows: putCounters, toSnapshotRow: func(c crdt.Shares) state.Row { return state.Row{Counter: c} },
		selectKeyRangeSQL:   rows + whereInRange("counter", "key") + " order by key, origin",
		selectDigestRowsSQL: "select key, concat_ws('|', origin, p, n) from counter where ended is null",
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
	upsertCounters = newInsertStatement("counter", "key text, origin text, p bigint, n bigint, taken_p bigint, taken_n bigint, born bigint, ended text",
		`on conflict (key, origin) do update set p = excluded.p, n = excluded.n,
			taken_p = excluded.taken_p, taken_n = excluded.taken_n, born = excluded.born, ended = excluded.ended`)
	deleteCounters = deleteSQL("counter", "key text, origin text")
)

// counterRowBatch collects rows of the counter table, one slice per column, for a bulk statement.
type counterRowBatch struct {
	keys, originLogs                                             []string
	increments, decrements, deletedIncrements, deletedDecrements []int64
	firstWriteSeqs                                               []uint64
	deletionVectors                                              []*string
}

func (c *counterRowBatch) add(key string, origin crdt.Origin, s crdt.Share) {
	c.keys, c.originLogs = append(c.keys, key), append(c.originLogs, origin.String())
	c.increments, c.decrements = append(c.increments, s.Left().P), append(c.decrements, s.Left().N)
	c.deletedIncrements, c.deletedDecrements = append(c.deletedIncrements, s.Taken.P), append(c.deletedDecrements, s.Taken.N)
	c.firstWriteSeqs, c.deletionVectors = append(c.firstWriteSeqs, s.Born), append(c.deletionVectors, vectorOrNull(s.Ended))
}

func putCounters(b *pgx.Batch, cells map[string]*state.RowChange[crdt.Shares]) {
	var put, gone counterRowBatch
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
		b.Queue(deleteCounters, gone.keys, gone.originLogs)
	}
	if len(put.keys) > 0 {
		upsertCounters.queue(b, put.keys, put.originLogs, put.increments, put.decrements, put.deletedIncrements, put.deletedDecrements, put.firstWriteSeqs, put.deletionVectors)
	}
}

// scanCounters calls visit once per counter in rows. The columns are key, origin and the fields of crdt.Share.
func scanCounters(rows pgx.Rows, visit func(key, name string, c crdt.Shares) error) error {
	var (
		key, last string
		origin    crdt.Origin
		share     crdt.Share
		ended     pgtype.Text
		parsed    = parsedVectorCache{}
		c         crdt.Shares
	)
	columns := []any{&key, newOriginScanner(&origin), &share.P, &share.N, &share.Taken.P, &share.Taken.N, &share.Born, &ended}
	_, err := pgx.ForEachRow(rows, columns, func() (err error) {
		if share.Ended, err = parsed.parse(ended); err != nil {
			return err
		}
		if c != nil && key != last {
			err, c = visit(last, "", c), nil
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
	return visit(last, "", c)
}
