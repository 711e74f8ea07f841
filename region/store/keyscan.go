package store

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region/rowcache"
)

// keyScanPageSize is the number of rows that a scan of keys reads at once, which takes about a millisecond.
const keyScanPageSize = 1000

// startKeyScan fills the table's Bloom filter in the background, unless that has begun already.
func (t *classTable[K, R]) startKeyScan() {
	if scan := t.cache.BeginKeyScan(); scan != nil {
		go t.scanKeys(t.store.lifetime, scan)
	}
}

// scanKeys passes all keys of the table to scan. It uses a connection for a quarter of the time.
func (t *classTable[K, R]) scanKeys(ctx context.Context, scan *rowcache.KeyScan) {
	for after := ""; ctx.Err() == nil && scan.IsCurrent(); {
		begun := time.Now()
		keys, totalRows, err := t.readKeys(ctx, after)
		if err != nil {
			poll.Sleep(ctx, time.Second)
			continue
		}
		if len(keys) < keyScanPageSize {
			scan.Add(keys, true)
			return
		}
		if keys = slices.Compact(keys); after == "" {
			scan.Reserve(totalRows * len(keys) / keyScanPageSize)
		}
		scan.Add(keys, false)
		after = keys[len(keys)-1]
		poll.Sleep(ctx, min(3*time.Since(begun), time.Second))
	}
}

// readKeys returns the keys of the next page of rows. With the first page it returns Postgres's estimate of all rows.
func (t *classTable[K, R]) readKeys(ctx context.Context, after string) (keys []string, totalRows int, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	b := &pgx.Batch{}
	b.Queue(fmt.Sprintf("select key from %s where key > $1 order by key limit %d", t.storedKeysSQL(), keyScanPageSize), after).Query(func(rows pgx.Rows) (err error) {
		keys, err = pgx.CollectRows(rows, pgx.RowTo[string])
		return err
	})
	if after == "" {
		name := t.table[strings.LastIndexByte(t.table, ' ')+1:] // The subquery of lifecycles has the name of their table.
		b.Queue("select sum(reltuples)::bigint from pg_class where oid = any($1::text[]::regclass[])", []string{t.store.baseTable(name), cmp.Or(t.packedTable, name)}).QueryRow(func(row pgx.Row) error { return row.Scan(&totalRows) })
	}
	err = t.store.readDurable(ctx, b, nil)
	return keys, totalRows, err
}
