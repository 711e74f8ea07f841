package api

import (
	"cmp"
	"encoding/json"
	"errors"
	"strconv"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/escrow"
	"github.com/pangea-db/pangea/region/service"
)

// appendStock appends the JSON members of an inventory record: its totals, and each region's sellable and frozen units.
func (c *httpCall) appendStock(b []byte, stock crdt.Stock) []byte {
	accounts, units := c.api.Escrow.Positions.EscrowAccounts(), stock.Units()
	shares, frozen := map[string]int64{}, map[string]int64{}
	for account, n := range units {
		if accounts.IsFrozen(account) {
			frozen[account.Region] += n
		} else {
			shares[account.Region] += n
		}
	}
	b = appendUnitsByRegion(append(appendStockLevel(b, accounts.StockLevel(units)), `,"shares":`...), shares)
	return appendUnitsByRegion(append(b, `,"frozen_in":`...), frozen)
}

func appendUnitsByRegion(b []byte, sums map[string]int64) []byte {
	text, _ := json.Marshal(sums) // Marshaling a map of integers cannot fail.
	return append(b, text...)
}

func appendStockLevel(b []byte, l region.StockLevel) []byte {
	b = strconv.AppendInt(append(b, `,"left":`...), l.UnsoldUnits, 10)
	b = strconv.AppendInt(append(b, `,"here":`...), l.LocalUnits, 10)
	return strconv.AppendInt(append(b, `,"frozen":`...), l.FrozenUnits, 10)
}

// releaseFrozenStock puts blocked inventory back on sale. For each key, only one region may do so.
func (c *httpCall) releaseFrozenStock() error {
	w, err := contract.ParseStockRelease(&c.compactBody, c.body)
	if err = cmp.Or(c.api.service.CheckReleaser(region.ReleaseFrozenStock, c.key), c.options.CheckClass(region.Stock), err); err == nil {
		err = c.commitAndRespond(w)
	}
	if other, ok := errors.AsType[*service.ReleaserError](err); ok {
		p := problemWrongStockReleaseRegion.withDetail("Send the request to %s, or use pangea stock release.", other.Region)
		p.ownerRegion = other.Region
		return p
	}
	if later, ok := errors.AsType[*region.RetryLaterError](err); ok {
		return problemNotYetWritable.withDetail("Nothing was released: %s. Repeat it here later.", later.Reason)
	}
	return err
}

// freezeEscrowAccount serves POST /freeze. It blocks all sales from this region's current share of the stock (its escrow account),
// and opens a new, empty account.
func (c *httpCall) freezeEscrowAccount() error {
	if c.options.HasExpiryOrCondition() || c.hasBody() {
		return problemMalformed.withDetail("Send no body, X-Expires, If-Match or If-None-Match: this route freezes the region's share of every stock.")
	}
	account, err := c.api.FreezeEscrow(c.ctx)
	if err != nil {
		return err
	}
	return c.respondJSON(map[string]string{"region": c.api.cfg.Region, "frozen_till": account.String()})
}

// transferStock serves POST /give, by which a peer that is running out of a stock asks for some of this region's units.
func (c *httpCall) transferStock() error {
	if err := c.admitWrite(); err != nil {
		return err
	}
	return servePeerRequest(c, func(q escrow.TransferRequest) (any, error) {
		if err := contract.CheckKey(q.Key); err != nil {
			return nil, err
		}
		if q.RecipientAccount.Epoch == 0 || c.api.cfg.Topology().Pins.IsPinned(region.Stock, q.Key) || c.caller.Region != "" && c.caller.Region != q.RecipientAccount.Region {
			return nil, problemUnprocessable.withDetail("Only regions use this route, for their own escrow account and a key that is not pinned.")
		}
		return c.api.Escrow.GrantTransfer(c.ctx, q, c.api.Writer.Do)
	})
}

// problemForStockError maps the errors about insufficient stock to error responses. It returns nil for other errors.
func problemForStockError(err error) *problem {
	if errors.Is(err, region.ErrTooFewFrozenUnits) {
		return problemUnprocessable.withDetail("Nothing was written, as %v. Release at most these, and add any others.", err)
	}
	if errors.Is(err, region.ErrStockHasSales) {
		return problemStockHasSales.withDetail(`Nothing was written: raising this stock could put sold units on sale again. Send "restock":true if the units exist.`)
	}
	s, ok := errors.AsType[*region.ShortageError](err)
	if !ok {
		return nil
	}
	var p *problem
	switch {
	case s.SoldOut():
		p = problemSoldOut.withDetail("Nothing was taken: %d units are left, as far as this region knows.", s.UnsoldUnits)
	case s.NeedsFrozenUnits():
		p = problemEscrowUnavailable.withDetail("Nothing was taken: %d of %d units are frozen, as %s may have sold them. Count them, and use pangea stock release.", s.FrozenUnits, s.UnsoldUnits, s.Region)
	default:
		p = problemEscrowUnavailable.withDetail("Nothing was taken: this region can sell %d units, and %s has not transferred more. Try again, there or with a longer Prefer: wait.", s.LocalUnits, s.Region)
	}
	if p.stockLevel = &s.StockLevel; !s.SoldOut() {
		p.blockingRegion = s.Region
	}
	return p
}
