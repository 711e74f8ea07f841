package state

import (
	"fmt"
	"maps"
	"math"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// stockRules implements classRules for stock, the counter that never falls below 0 (I18). Each write emits one event
// with the new running totals of units added, sold or transferred.
type stockRules struct{}

func (stockRules) addWriteReads(r *Rows, w *region.Write)  { r.addStockRead(w.Key) }
func (stockRules) addEventReads(r *Rows, ev *region.Event) { r.addStockRead(ev.Key) }

func (r *Rows) addStockRead(key string) {
	if r.Stock == nil {
		r.Stock = map[string]*RowChange[crdt.Stock]{}
	}
	addToReadSet(r.Stock, key)
}

func (stockRules) plan(p *Plan, w *region.Write) (result region.Result, err error) {
	cell := p.Rows.Stock[w.Key]
	moves, err := p.stockDeltas(w, cell.New)
	if err != nil {
		return result, err
	}
	totals := crdt.Stock{}
	for line, n := range moves {
		if line.Till, line.Log = p.EscrowAccounts.Own, p.Entry.Origin; n > 0 {
			totals[line] = cell.New[line] + n
		}
		if totals[line] > crdt.MaxTotal {
			return result, fmt.Errorf("%w: %s", region.ErrOverflow, w.Key)
		}
	}
	if result.Outcome = region.Done; len(totals) > 0 {
		result = p.emit(region.Event{Kind: region.StockSet, Key: w.Key, Stock: totals})
		result.Changed = w.Op == region.SetStock
	}
	result.Value = p.EscrowAccounts.StockLevel(cell.New.Units()).String()
	return result, nil
}

// stockDeltas returns the amounts that w adds to the stock's running totals. It never overdraws this region's escrow
// account (I18). The caller must set the account and the log in each key of the result.
func (p *Plan) stockDeltas(w *region.Write, stock crdt.Stock) (crdt.Stock, error) {
	own, units := p.EscrowAccounts.Own, stock.Units()
	switch w.Op {
	case region.TakeStock:
		if units[own] < w.Amount {
			return nil, p.EscrowAccounts.NewShortageError(w.Key, w.Amount, units)
		}
		return crdt.Stock{{Move: crdt.Taken}: w.Amount}, nil
	case region.TransferStock:
		if !p.EscrowAccounts.IsCurrentPeerAccount(w.Stock.Recipient) || stock.Transferred(own, w.Stock.Recipient) > w.Stock.UnitsAlreadyReceived { // the recipient is unknown, or has not received the previous transfer
			return crdt.Stock{}, nil
		}
		return crdt.Stock{{Move: crdt.Given, Other: w.Stock.Recipient}: transferAmount(w, units[own])}, nil
	case region.SetStock:
		return p.setStockLevel(w, stock, units)
	case region.ReleaseFrozenStock:
		return p.releaseFrozenUnits(w, units)
	}
	return p.distributeNewStock(w), nil
}

// setStockLevel returns the changes that leave w.Amount units. Excess units must not count as sales, and an account cannot
// write off its own. They are therefore transferred to an account that no region has, and written off there.
func (p *Plan) setStockLevel(w *region.Write, stock crdt.Stock, units map[crdt.Origin]int64) (crdt.Stock, error) {
	void, level := crdt.Origin{Region: "void", Epoch: math.MaxInt32}, p.EscrowAccounts.StockLevel(units)
	given, writtenOff := crdt.Line{Move: crdt.Given, Other: void}, crdt.Line{Move: crdt.Counted, Other: void}
	excess := level.UnsoldUnits - w.Amount
	switch {
	case len(stock) == 0 && excess == 0: // A stock exists only if it has a positive total.
		return crdt.Stock{{Move: crdt.Added}: 1, given: 1, writtenOff: 1}, nil
	case excess > level.LocalUnits:
		return nil, p.EscrowAccounts.NewShortageError(w.Key, excess, units)
	case excess >= 0:
		return crdt.Stock{given: excess, writtenOff: excess}, nil
	}
	for line := range stock {
		if line.Move == crdt.Taken && !w.Stock.Restock {
			return nil, region.ErrStockHasSales
		}
	}
	return p.distributeNewStock(&region.Write{Key: w.Key, Amount: -excess}), nil
}

// transferAmount returns the number of units that an account with the given balance transfers for the request w.
func transferAmount(w *region.Write, balance int64) int64 {
	n := balance / 2
	if w.Stock.MaxTransfer > 0 {
		n = min(n, w.Stock.MaxTransfer)
	}
	return min(balance, max(n, w.Amount))
}

// distributeNewStock returns the changes that add w.Amount units of stock and transfer an equal part to each available
// peer. In an atomic batch all units remain in the local escrow account, because a later write of the batch may sell
// them.
func (p *Plan) distributeNewStock(w *region.Write) crdt.Stock {
	moves := crdt.Stock{{Move: crdt.Added}: w.Amount}
	for _, peer := range p.EscrowAccounts.Peers {
		if peer.Available && peer.LogVerified && !p.inBatch && !p.Pins.IsPinned(region.Stock, w.Key) {
			moves[crdt.Line{Move: crdt.Given, Other: peer.Name}] = w.Amount / int64(1+len(p.EscrowAccounts.Peers))
		}
	}
	return moves
}

// releaseFrozenUnits writes off all stock in abandoned (frozen) escrow accounts, and puts the w.Amount units that an
// operator has confirmed to be unsold back on sale.
func (p *Plan) releaseFrozenUnits(w *region.Write, units map[crdt.Origin]int64) (crdt.Stock, error) {
	if frozen := p.EscrowAccounts.StockLevel(units).FrozenUnits; frozen < w.Amount {
		return nil, fmt.Errorf("%w: %d", region.ErrTooFewFrozenUnits, frozen)
	}
	moves := p.distributeNewStock(w)
	for account, n := range units {
		if p.EscrowAccounts.IsFrozen(account) {
			moves[crdt.Line{Move: crdt.Counted, Other: account}] = n
		}
	}
	return moves, nil
}

func (stockRules) apply(c *Tx, ev *region.Event, _ crdt.Meta, _ crdt.Vector) bool {
	cell := c.Rows.Stock[ev.Key]
	cell.New = cell.New.Join(ev.Stock)
	return false
}

func (stockRules) join(j *snapshotMerger, ours, theirs *Row) {
	if now := ours.Stock.Join(theirs.Stock); !maps.Equal(now, ours.Stock) {
		j.Rows.addStockRead(ours.Key)
		j.Rows.Stock[ours.Key] = &RowChange[crdt.Stock]{Old: ours.Stock, New: now}
	}
}
