package rights

import (
	"context"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Request is the body of POST /give. The region gives half of its share. Builds that do not know Most and Takes ignore them.
type Request struct {
	Key    string      `json:"key"`
	Till   crdt.Origin `json:"till"`
	Had    int64       `json:"had"`            // pieces that the till has had from the region: that gives no more while a gift is on its way
	Most   int64       `json:"most,omitzero"`  // the till needs no more; 0 if it does not say
	Urgent bool        `json:"urgent"`         // a take waits: the region gives its last piece too
	Takes  int64       `json:"takes,omitzero"` // so many wait: it gives a piece for each
}

// Write is what the region that is asked commits.
func (q Request) Write() region.Write {
	w := region.Write{Op: region.GiveStock, Key: q.Key, To: q.Till, Had: q.Had, Most: q.Most}
	if q.Urgent {
		w.By = max(1, q.Takes)
	}
	return w
}

// Gift is the answer to a Request.
type Gift struct {
	Given bool            `json:"given"`
	At    region.Position `json:"at,omitzero"` // the entry that has the gift, or else shows that the region has nothing to give
	// Limit is what the till can get from the region in all: what it has been given so far, and what the region has left. It is nil if
	// the region does not say.
	Limit *int64 `json:"limit,omitzero"`
}

// Answer returns the answer to a request whose Write was committed.
func (r *Rights) Answer(ctx context.Context, q Request, result region.Result) Gift {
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
