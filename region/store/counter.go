package store

import (
	"context"
	"maps"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

func newCounterTable(s *Store) *classTable[string, crdt.Shares] {
	const rows = "select key, origin, p + taken_p, n + taken_n, taken_p, taken_n, born, ended from counter"
	cells := func(r *state.Rows) map[string]*state.RowChange[crdt.Shares] { return r.Counter }
	cache := rowcache.NewKeyTable(&s.cache, cells, rowcache.ValueOps[crdt.Shares]{
		Measure:       func(c crdt.Shares) (rows, bytes int) { return min(len(c), 1), rowcache.MapBytes(c) },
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
	upsertCounters = bulk.Upsert("counter", "key text, origin text", "p bigint, n bigint, born bigint, taken_p bigint, taken_n bigint, ended text")
	// upsertUndeletedCounters omits the columns that only deletions change.
	upsertUndeletedCounters = bulk.Upsert("counter", "key text, origin text", "p bigint, n bigint, born bigint")
	deleteCounters          = bulk.Delete("counter", "key text, origin text")
)

func putCounters(b *bulk.Batch, cells map[string]*state.RowChange[crdt.Shares]) {
	for key, cell := range cells {
		if remaining := putShares(b, key, cell); remaining == len(cell.Old) {
			continue
		}
		for origin := range cell.Old {
			if _, remains := cell.New[origin]; !remains {
				b.Add(deleteCounters, key, origin.String())
			}
		}
	}
}

// putShares queues the changed shares of a counter, and returns how many of its old shares remain.
func putShares(b *bulk.Batch, key string, cell *state.RowChange[crdt.Shares]) (remaining int) {
	undeleted := func(s crdt.Share) bool { return s.Taken == crdt.PN{} && s.Ended == nil }
	for origin, s := range cell.New {
		old, existed := cell.Old[origin]
		if existed {
			remaining++
		}
		switch {
		case s.Equal(old):
		case undeleted(s) && undeleted(old):
			b.Put(upsertUndeletedCounters, !existed, key, origin.String(), s.P, s.N, s.Born)
		default:
			b.Add(upsertCounters, key, origin.String(), s.Left().P, s.Left().N, s.Born, s.Taken.P, s.Taken.N, vectorOrNull(s.Ended))
		}
	}
	return remaining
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
