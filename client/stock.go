package client

import (
	"context"
	"errors"

	"github.com/pangea-db/pangea/internal/request"
)

// Stock holds the unit counts of a stock, as known to the responding region.
type Stock struct {
	Left   int64 `json:"left,omitempty"`   // unsold units in all regions, including frozen units
	Here   int64 `json:"here,omitempty"`   // units that the responding region can sell without contacting another
	Frozen int64 `json:"frozen,omitempty"` // units that no region sells until an operator releases them

	// Only reads set the following fields.

	Shares   map[string]int64 `json:"shares,omitempty"`    // the units that each region can sell
	FrozenIn map[string]int64 `json:"frozen_in,omitempty"` // the frozen units, by the region that held them
}

// Stock reads a stock. A stock that was never added to has no units.
func (s *Session) Stock(ctx context.Context, key string) (Stock, error) {
	return parseStock(s.do(ctx, request.Read(string(ClassStock), key)))
}

// AddStock puts 1 to 10^12 units on sale.
func (s *Session) AddStock(ctx context.Context, key string, units int64, opts ...Option) (Stock, error) {
	return parseStock(s.do(ctx, request.AddStock(key, units), opts...))
}

// TakeStock takes all of the requested units or none. If it takes none, the error is ErrSoldOut, or
// ErrEscrowUnavailable after every address has been tried. No unit is taken twice. After ErrUnknown the units may have
// been taken, even if the error also matches ErrSoldOut.
func (s *Session) TakeStock(ctx context.Context, key string, units int64, opts ...Option) (Stock, error) {
	return parseStock(s.do(ctx, request.TakeStock(key, units), opts...))
}

func parseStock(a request.Response, err error) (Stock, error) {
	return Stock{Left: a.Left, Here: a.Here, Frozen: a.Frozen, Shares: a.Shares, FrozenIn: a.FrozenIn}, err
}

// AddStock puts units on sale.
func (b *Batch) AddStock(key string, units int64) { b.writeStock("stock.add", key, units) }

// TakeStock takes all of the requested units or none. Session.Do does not retry a take that fails with
// ErrEscrowUnavailable.
func (b *Batch) TakeStock(key string, units int64) { b.writeStock("stock.take", key, units) }

func (b *Batch) writeStock(op, key string, units int64) {
	if b.nextOptions.hasRecordOptions() {
		b.recordError(errors.New("the options Until, Forever and IfExists are not for stock"))
	}
	b.appendLine(batchLine{Op: op, Key: key, By: &units})
}
