package store

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

// selectUnsoldStock selects the unsold units of each stock, summed over all regions' shares (escrow accounts).
const selectUnsoldStock = `select key, sum(greatest(pieces, 0)) as value from (
	select key, sum(change) as pieces from stock, lateral (values
		(till, case move when 'added' then total when 'counted' then 0 else -total end),
		(other, case move when 'given' then total when 'counted' then -total else 0 end)) moved(holder, change)
	group by key, holder) tills group by key`

func newStockTable(s *Store) *classTable[string, crdt.Stock] {
	const (
		line   = "concat_ws(' ', till, move, nullif(other, ''), log, total)"
		totals = "string_agg(" + line + ", ',' order by " + line + ")" // produces the same text as crdt.Stock.String
	)
	cells := func(r *state.Rows) map[string]*state.RowChange[crdt.Stock] { return r.Stock }
	cache := rowcache.NewKeyTable(&s.cache, cells, rowcache.ValueOps[crdt.Stock]{
		Measure: func(s crdt.Stock) (rows, bytes int) { return min(len(s), 1), rowcache.MapBytes(s) },
	})
	return &classTable[string, crdt.Stock]{
		tableLayout: tableLayout{
			class: region.Stock, table: "stock",
			selectKeysSQL:          "select key from stock",
			selectRecordContentSQL: "select '', " + totals + ` collate "default" from stock where key = wanted group by key`, // The collation must match that of the enclosing recursive query.
			selectForReportViewSQL: selectUnsoldStock,
		},
		readBatcher:  readBatcher[string, crdt.Stock]{store: s, cache: cache, selectByKeysSQL: "select key, " + totals + " from stock where key = any($1) group by key order by key", scan: scanStocks},
		rowChangesOf: cells, queueChangedRows: putStocks, toSnapshotRow: func(s crdt.Stock) state.Row { return state.Row{Stock: s} },
		selectKeyRangeSQL:   "select key, " + totals + " from stock" + whereInRange("stock", "key") + " group by key order by key",
		selectDigestRowsSQL: "select key, " + line + " from stock",
	}
}

// Stock returns the state of the stock (inventory) record under key. The caller must not modify the result. It is empty
// if no units were ever added.
func (s *Store) Stock(ctx context.Context, key string) (stock crdt.Stock, err error) {
	err = s.classes.stock.forEachRow(ctx, key, func(_ string, found crdt.Stock) { stock = found })
	return stock, err
}

var upsertStocks = bulk.Upsert("stock", "key text, till text, move text, other text, log text", "total bigint")

func putStocks(b *bulk.Batch, cells map[string]*state.RowChange[crdt.Stock]) {
	for key, cell := range cells {
		for line, total := range cell.New {
			if total != cell.Old[line] {
				b.Add(upsertStocks, key, line.Till.String(), string(line.Move), logName(line.Other), line.Log.String(), total)
			}
		}
	}
}

func scanStocks(rows pgx.Rows, visit func(key, name string, s crdt.Stock) error) error {
	var key, totals string
	_, err := pgx.ForEachRow(rows, []any{&key, &totals}, func() error {
		s, err := crdt.ParseStock(totals)
		if err != nil {
			return err
		}
		return visit(key, "", s)
	})
	return err
}
