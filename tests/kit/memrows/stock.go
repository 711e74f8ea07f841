package memrows

import (
	"context"
	"maps"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

type stockClass struct{}

func (stockClass) convergentState(row state.Row) any           { return row.Stock }
func (stockClass) originsOfLiveEvents(state.Row) []crdt.Origin { return nil }

func (stockClass) responseField(row state.Row) (region.Field, bool) {
	return region.Field{Value: row.Stock.String()}, true
}

func (stockClass) loadReadSet(rows *state.Rows, get rowGetter) {
	for key, cell := range rows.Stock {
		cell.Old = get(key, "").Stock
		cell.New = cell.Old
	}
}

func (stockClass) emitChanges(rows *state.Rows, put changeRecorder) {
	for key, cell := range rows.Stock {
		if now := cell.New; !maps.Equal(now, cell.Old) {
			put(key, "", func(r *state.Row) bool { r.Stock = now; return true })
		}
	}
}

// Stock returns the state of the stock (inventory count) key.
func (read Reader) Stock(ctx context.Context, key string) (crdt.Stock, error) {
	row, _, err := read.singleRow(ctx, region.Stock, key)
	return row.Stock, err
}

// Stock returns the state of the stock (inventory count) key, or nil if there is none.
func (r Rows) Stock(key string) crdt.Stock { return r[RowID{Class: region.Stock, Key: key}].Stock }
