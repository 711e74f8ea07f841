package conflict

import (
	"errors"
	"fmt"

	"github.com/pangea-db/pangea/region"
)

// LedgerCounts counts the overwritten writes of one data class by cause, summed over all regions. Each region counts
// the writes that it accepted, in its ledger (I9).
type LedgerCounts struct {
	Superseded int64 `json:"superseded"` // writes replaced by a causally later write, which is no conflict
	Concurrent int64 `json:"concurrent"` // writes that lost to a concurrent write
	ClockSkew  int64 `json:"clock_skew"` // writes that lost to a causally earlier write with a higher timestamp
}

// Lost returns the number of writes lost to a conflict or to clock skew.
func (b LedgerCounts) Lost() int64 { return b.Concurrent + b.ClockSkew }

// LedgerSinceStart returns how many writes have been overwritten since SendPairs began. The result is valid only if no
// other client has written records of the tested data class meanwhile.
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

// readLedgers fetches /ledger from every region, and sums the counts of overwritten writes for the tested data class.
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
