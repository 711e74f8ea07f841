package client

import (
	"context"
	"errors"

	"github.com/pangea-db/pangea/internal/request"
)

// Stock is how many pieces there are, as far as the region that answers knows.
type Stock struct {
	Left   int64 `json:"left,omitempty"`   // in the world, with the frozen ones
	Here   int64 `json:"here,omitempty"`   // that the region can sell without asking another
	Frozen int64 `json:"frozen,omitempty"` // that no region sells until an operator has released them

	// Only reads tell the rest.

	Shares   map[string]int64 `json:"shares,omitempty"`    // what each region can sell
	FrozenIn map[string]int64 `json:"frozen_in,omitempty"` // whose the frozen pieces were
}

// Stock reads a stock. One that nobody has added to has no pieces.
func (s *Session) Stock(ctx context.Context, key string) (Stock, error) {
	return stock(s.do(ctx, request.Read(string(ClassStock), key)))
}

// AddStock puts 1 to 10^12 pieces on sale.
func (s *Session) AddStock(ctx context.Context, key string, pieces int64, changes ...Option) (Stock, error) {
	return stock(s.do(ctx, request.AddStock(key, pieces), changes...))
}

// TakeStock takes all of the pieces, or none: then the error is ErrSoldOut, or ErrRightsAway once each address has been asked.
// No piece is taken twice. After ErrUnknown the pieces may be taken, also if the error is ErrSoldOut too.
func (s *Session) TakeStock(ctx context.Context, key string, pieces int64, changes ...Option) (Stock, error) {
	return stock(s.do(ctx, request.TakeStock(key, pieces), changes...))
}

func stock(a request.Answer, err error) (Stock, error) {
	return Stock{Left: a.Left, Here: a.Here, Frozen: a.Frozen, Shares: a.Shares, FrozenIn: a.FrozenIn}, err
}

// AddStock puts pieces on sale.
func (b *Batch) AddStock(key string, pieces int64) { b.writeStock("stock.add", key, pieces) }

// TakeStock takes all of the pieces, or none. Do does not repeat a take that has ErrRightsAway.
func (b *Batch) TakeStock(key string, pieces int64) { b.writeStock("stock.take", key, pieces) }

func (b *Batch) writeStock(op, key string, pieces int64) {
	if b.next.aboutRecord() {
		b.check(errors.New("the options Until, Forever and IfExists are not for stock"))
	}
	b.write(line{Op: op, Key: key, By: &pieces})
}
