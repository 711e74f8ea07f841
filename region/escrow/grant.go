package escrow

import (
	"context"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// TransferRequest is the body of POST /give, which asks another region (the donor) for units of a stock. The donor
// transfers half of its units, but at most MaxUnits, and at least MinUnits if it has that many. Older builds ignore
// these two limits.
type TransferRequest struct {
	Key              string      `json:"key"`
	RecipientAccount crdt.Origin `json:"till"`
	// UnitsAlreadyReceived is the total number of units that the requester has received from the donor so far. If the donor
	// has sent more, a transfer is still in transit, and the donor makes no new one.
	UnitsAlreadyReceived int64 `json:"had"`
	MaxUnits             int64 `json:"most,omitzero"`  // upper limit for the transfer; 0 means no limit
	Urgent               bool  `json:"urgent"`         // whether a purchase is waiting, so that the donor may transfer even its last unit
	MinUnits             int64 `json:"takes,omitzero"` // the number of units that waiting purchases need from this donor; used only if Urgent
}

// TransferResponse is the donor's response to a TransferRequest.
type TransferResponse struct {
	Transferred bool `json:"given"`
	// Position is the entry of the donor's log that the requester should wait for. It contains the transfer or, if none was
	// made, is the donor's latest entry. It is zero if the donor declined the request.
	Position region.Position `json:"at,omitzero"`
	// MaxTotalUnits is the total that the requesting account can obtain from the donor: the units transferred so far plus the
	// donor's remaining share. It is nil if the donor does not report it.
	MaxTotalUnits *int64 `json:"limit,omitzero"`
}

// GrantTransfer handles a peer's transfer request, and calls commit to write the transfer.
//
// If purchases of the same stock are waiting in both regions, the regions could pass units back and forth until both
// time out. To prevent that livelock, a region with waiting purchases grants only urgent requests from regions whose
// names sort before its own, and only the minimum amount.
func (r *Manager) GrantTransfer(ctx context.Context, q TransferRequest, commit func(context.Context, region.Write) (region.Result, error)) (TransferResponse, error) {
	w := region.Write{Op: region.TransferStock, Key: q.Key, Stock: region.StockArgs{Recipient: q.RecipientAccount, UnitsAlreadyReceived: q.UnitsAlreadyReceived, MaxTransfer: q.MaxUnits}}
	if q.Urgent {
		w.Amount = max(1, q.MinUnits)
	}
	if r.hasQueuedPurchases(q.Key) {
		if !q.Urgent || q.RecipientAccount.Region > r.Positions.EscrowAccounts().Own.Region {
			return r.buildResponse(ctx, q, region.Result{}), nil
		}
		w.Stock.MaxTransfer = w.Amount
	}
	result, err := commit(ctx, w)
	if err != nil {
		return TransferResponse{}, err
	}
	return r.buildResponse(ctx, q, result), nil
}

// buildResponse returns the response to the transfer request q, given the result of committing the transfer.
func (r *Manager) buildResponse(ctx context.Context, q TransferRequest, result region.Result) TransferResponse {
	own := r.Positions.EscrowAccounts().Own
	response := TransferResponse{Transferred: result.Position.Seq > 0, Position: result.Position}
	for log, seq := range result.Vector {
		if !response.Transferred && log.Region == own.Region && log.Epoch > response.Position.Origin.Epoch {
			response.Position = region.Position{Origin: log, Seq: seq}
		}
	}
	if stock, err := r.Reader.Stock(ctx, q.Key); err == nil {
		response.MaxTotalUnits = new(stock.Transferred(own, q.RecipientAccount) + stock.Units()[own])
	}
	return response
}
