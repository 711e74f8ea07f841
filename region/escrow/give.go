package escrow

import (
	"context"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Request is the body of POST /give. The region gives half of its share, but at most Most, and at least Least if it has that many.
// Builds that do not know Most and Least ignore them.
type Request struct {
	Key    string      `json:"key"`
	Till   crdt.Origin `json:"till"`
	Had    int64       `json:"had"`            // pieces that the till has had from the region: that gives no more while a gift is on its way
	Most   int64       `json:"most,omitzero"`  // the till needs no more; 0 if it does not say
	Urgent bool        `json:"urgent"`         // a take waits: the region gives its last piece too
	Least  int64       `json:"takes,omitzero"` // the region's part of what the waiting takes lack, if Urgent
}

// Gift is the answer to a Request.
type Gift struct {
	Given bool            `json:"given"`
	At    region.Position `json:"at,omitzero"` // the entry that has the gift, or shows that the region has nothing to give; zero if it declines
	// Limit is what the till can get from the region in all: what it has been given so far, and what the region has left. It is nil if
	// the region does not say.
	Limit *int64 `json:"limit,omitzero"`
}

// Give answers a peer's request, and calls commit with the transfer.
//
// If takes of the stock wait here too, the two regions could swap their shares until both time out. So such a region gives only
// to waiting takes of a region whose name sorts before its own, and only what these lack.
func (r *Rights) Give(ctx context.Context, q Request, commit func(context.Context, region.Write) (region.Result, error)) (Gift, error) {
	w := region.Write{Op: region.GiveStock, Key: q.Key, Stock: region.StockArgs{Recipient: q.Till, Received: q.Had, Limit: q.Most}}
	if q.Urgent {
		w.By = max(1, q.Least)
	}
	if r.hasTakes(q.Key) {
		if !q.Urgent || q.Till.Region > r.Positions.Tills().Own.Region {
			return r.answer(ctx, q, region.Result{}), nil
		}
		w.Stock.Limit = w.By
	}
	result, err := commit(ctx, w)
	if err != nil {
		return Gift{}, err
	}
	return r.answer(ctx, q, result), nil
}

// answer returns the response to a request, given the result of its commit.
func (r *Rights) answer(ctx context.Context, q Request, result region.Result) Gift {
	own := r.Positions.Tills().Own
	gift := Gift{Given: result.Position.Seq > 0, At: result.Position}
	for log, seq := range result.Vector {
		if !gift.Given && log.Region == own.Region && log.Epoch > gift.At.Origin.Epoch {
			gift.At = region.Position{Origin: log, Seq: seq}
		}
	}
	if stock, err := r.Reader.Stock(ctx, q.Key); err == nil {
		gift.Limit = new(stock.Gifts(own, q.Till) + stock.Pieces()[own])
	}
	return gift
}
