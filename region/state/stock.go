package state

import (
	"fmt"
	"maps"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// stocks are the rules of region.Stock (I18). A write makes one event, with the totals that it has raised.
type stocks struct{}

func (stocks) want(r *Rows, w *region.Write)       { r.wantStock(w.Key) }
func (stocks) wantEvent(r *Rows, ev *region.Event) { r.wantStock(ev.Key) }

func (r *Rows) wantStock(key string) {
	if r.Stock == nil {
		r.Stock = map[string]*Cell[crdt.Stock]{}
	}
	want(r.Stock, key)
}

func (stocks) plan(p *Plan, w *region.Write) (result region.Result, err error) {
	cell := p.Rows.Stock[w.Key]
	moves, err := p.moves(w, cell.Now)
	if err != nil {
		return result, err
	}
	totals := crdt.Stock{}
	for line, n := range moves {
		if line.Till, line.Log = p.Tills.Own, p.Entry.Origin; n > 0 {
			totals[line] = cell.Now[line] + n
		}
		if totals[line] > crdt.MaxTotal {
			return result, fmt.Errorf("%w: %s", region.ErrOverflow, w.Key)
		}
	}
	if result.Outcome = region.Done; len(totals) > 0 {
		result = p.emit(region.Event{Kind: region.StockSet, Key: w.Key, Stock: totals})
	}
	result.Value = p.Tills.Level(cell.Now.Pieces()).String()
	return result, nil
}

// moves returns by how much a write raises each total. The caller sets Till and Log of the lines.
func (p *Plan) moves(w *region.Write, stock crdt.Stock) (crdt.Stock, error) {
	own, pieces := p.Tills.Own, stock.Pieces()
	switch w.Op {
	case region.TakeStock:
		if pieces[own] < w.By {
			return nil, p.Tills.Shortage(w.Key, w.By, pieces)
		}
		return crdt.Stock{{Move: crdt.Taken}: w.By}, nil
	case region.GiveStock:
		if !p.Tills.Reported(w.Stock.Recipient) || stock.Gifts(own, w.Stock.Recipient) > w.Stock.Received { // the till is unknown, or the last gift has not arrived
			return crdt.Stock{}, nil
		}
		return crdt.Stock{{Move: crdt.Given, Other: w.Stock.Recipient}: gift(w, pieces[own])}, nil
	case region.ReleaseStock:
		return p.thaw(w, pieces)
	}
	return p.spread(w), nil
}

// gift is how many of its pieces a till gives.
func gift(w *region.Write, has int64) int64 {
	n := has / 2
	if w.Stock.Limit > 0 {
		n = min(n, w.Stock.Limit)
	}
	return min(has, max(n, w.By))
}

// spread adds pieces, and gives each region in reach an equal part. An atomic batch keeps them, as its next line may take them.
func (p *Plan) spread(w *region.Write) crdt.Stock {
	moves := crdt.Stock{{Move: crdt.Added}: w.By}
	for _, peer := range p.Tills.Peers {
		if peer.Near && peer.Proven && !p.inBatch && !p.Pins.Keep(region.Stock, w.Key) {
			moves[crdt.Line{Move: crdt.Given, Other: peer.Name}] = w.By / int64(1+len(p.Tills.Peers))
		}
	}
	return moves
}

// thaw strikes out all frozen pieces, and adds those that a person has counted.
func (p *Plan) thaw(w *region.Write, pieces map[crdt.Origin]int64) (crdt.Stock, error) {
	if frozen := p.Tills.Level(pieces).Frozen; frozen < w.By {
		return nil, fmt.Errorf("%w: %d", region.ErrNotFrozen, frozen)
	}
	moves := p.spread(w)
	for till, n := range pieces {
		if p.Tills.Frozen(till) {
			moves[crdt.Line{Move: crdt.Counted, Other: till}] = n
		}
	}
	return moves, nil
}

func (stocks) apply(c *Cycle, ev *region.Event, _ crdt.Meta, _ crdt.Vector) bool {
	cell := c.Rows.Stock[ev.Key]
	cell.Now = cell.Now.Join(ev.Stock)
	return false
}

func (stocks) join(j *joint, ours, theirs *Row) {
	if now := ours.Stock.Join(theirs.Stock); !maps.Equal(now, ours.Stock) {
		j.Rows.wantStock(ours.Key)
		j.Rows.Stock[ours.Key] = &Cell[crdt.Stock]{Was: ours.Stock, Now: now}
	}
}
