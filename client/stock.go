package client

import (
	"context"
	"errors"

	"github.com/pangea-db/pangea/internal/request"
)

// Stock holds the unit counts of a stock (an inventory counter that never falls below 0), as known to the responding
// region.
type Stock struct {
	Left   int64 `json:"left,omitempty"`   // unsold units in all regions, including frozen units
	Here   int64 `json:"here,omitempty"`   // units that the responding region can sell without contacting another
	Frozen int64 `json:"frozen,omitempty"` // units that no region sells until an operator releases them

	// The following fields are set in the result of a read, but not in the result of a write.

	Shares   map[string]int64 `json:"shares,omitempty"`    // the units that each region can sell
	FrozenIn map[string]int64 `json:"frozen_in,omitempty"` // the units withheld from sale until an operator releases them, by the region that held them
}

// Stock returns the unit counts of a stock (an inventory counter). They are 0 if units were never added.
func (s *Session) Stock(ctx context.Context, key string) (Stock, error) {
	return parseStock(s.do(ctx, request.Read(string(ClassStock), key)))
}

// AddStock puts 1 to 10^12 units on sale.
func (s *Session) AddStock(ctx context.Context, key string, units int64, opts ...Option) (Stock, error) {
	return parseStock(s.do(ctx, request.AddStock(key, units), opts...))
}

// TakeStock removes the requested number of units from a stock, as for a sale: all of them or none. No unit is sold
// twice.
//
// If too few units are available, the error is ErrSoldOut, or ErrEscrowUnavailable after every address has been tried.
// After ErrUnknown the units may have been removed, even if the error also matches ErrSoldOut.
func (s *Session) TakeStock(ctx context.Context, key string, units int64, opts ...Option) (Stock, error) {
	return parseStock(s.do(ctx, request.TakeStock(key, units), opts...))
}

func parseStock(a request.Response, err error) (Stock, error) {
	return Stock{Left: a.Left, Here: a.Here, Frozen: a.Frozen, Shares: a.UnitsByRegion, FrozenIn: a.FrozenUnitsByRegion}, err
}

// AddStock puts units on sale.
func (b *Batch) AddStock(key string, units int64) { b.appendStockWrite("stock.add", key, units) }

// TakeStock appends a write that removes the requested number of units from a stock: all of them or none. If the write
// fails with ErrEscrowUnavailable, Session.Do does not retry it in another region.
func (b *Batch) TakeStock(key string, units int64) { b.appendStockWrite("stock.take", key, units) }

// SetStock is like SetCounter for the units that are left of a stock. Unless restock is true, raising a stock that has
// sales fails with ErrHasSales.
func (b *Batch) SetStock(key string, units int64, restock bool) {
	b.appendLine(batchLine{Op: "stock.set", Key: key, Value: b.encodeValue(units), Restock: restock})
}

func (b *Batch) appendStockWrite(op, key string, units int64) {
	if b.nextWriteOptions.requiredFormat() != 0 {
		b.recordError(errors.New("expiries, conditions and Report are not for stock"))
	}
	b.appendLine(batchLine{Op: op, Key: key, By: &units})
}
