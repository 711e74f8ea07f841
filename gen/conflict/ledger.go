package conflict

import (
	"errors"
	"fmt"

	"github.com/pangea-db/pangea/region"
)

// LedgerCounts counts the overwritten writes of one class, summed over the regions' ledgers. Each region accounts for
// its own writes (I9).
type LedgerCounts struct {
	Superseded int64 `json:"superseded"` // writes replaced by a causally later write, which is no conflict
	Concurrent int64 `json:"concurrent"` // writes that lost to a concurrent write
	ClockSkew  int64 `json:"clock_skew"` // writes that lost to a causally earlier write with a higher timestamp
}

// Lost returns the number of writes lost to a conflict or to clock skew.
func (b LedgerCounts) Lost() int64 { return b.Concurrent + b.ClockSkew }

// LedgerSinceStart returns the increase of the ledger counts since Send began. No other client may write to the class
// meanwhile.
func (c *Runner) LedgerSinceStart() (LedgerCounts, error) {
	now, err := c.readLedgers()
	if err = errors.Join(c.initialLedgerErr, err); err != nil {
		return LedgerCounts{}, err
	}
	return LedgerCounts{
		Superseded: now.Superseded - c.initialLedger.Superseded,
		Concurrent: now.Concurrent - c.initialLedger.Concurrent,
		ClockSkew:  now.ClockSkew - c.initialLedger.ClockSkew,
	}, nil
}

// readLedgers returns the sum of all regions' cumulative ledger counts for the class.
func (c *Runner) readLedgers() (sum LedgerCounts, err error) {
	for i, r := range c.cfg.Regions {
		var ledger struct{ Ledger []region.LedgerRow }
		if err := c.clients[i].Get("/ledger", &ledger); err != nil {
			return sum, fmt.Errorf("%s: %w", r.Name, err)
		}
		for _, row := range ledger.Ledger {
			if row.Class == c.cfg.Class.String() {
				sum.Superseded += row.Superseded
				sum.Concurrent += row.Concurrent
				sum.ClockSkew += row.ClockSkew
			}
		}
	}
	return sum, nil
}
