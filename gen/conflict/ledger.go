package conflict

import (
	"errors"

	"github.com/pangea-db/pangea/gen/history"
)

// OverwriteCounts counts the overwritten writes of one data class by cause, summed over all regions. Each region counts
// the writes that it accepted, in its ledger (I9).
type OverwriteCounts struct {
	CausallySuperseded    int64 `json:"superseded"` // writes replaced by a causally later write, which is no conflict
	LostToConcurrentWrite int64 `json:"concurrent"` // writes that lost to a concurrent write
	LostToClockSkew       int64 `json:"clock_skew"` // writes that lost to a causally earlier write with a higher timestamp
}

// LostWrites returns the number of writes lost to a conflict or to clock skew.
func (b OverwriteCounts) LostWrites() int64 { return b.LostToConcurrentWrite + b.LostToClockSkew }

// OverwritesSinceStart returns how many writes have been overwritten since SendPairs began. The result is valid only if no
// other client has written records of the tested data class meanwhile.
func (c *Runner) OverwritesSinceStart() (OverwriteCounts, error) {
	now, err := c.readOverwriteCounts()
	if err = errors.Join(c.initialOverwritesErr, err); err != nil {
		return OverwriteCounts{}, err
	}
	return OverwriteCounts{
		CausallySuperseded:    now.CausallySuperseded - c.initialOverwrites.CausallySuperseded,
		LostToConcurrentWrite: now.LostToConcurrentWrite - c.initialOverwrites.LostToConcurrentWrite,
		LostToClockSkew:       now.LostToClockSkew - c.initialOverwrites.LostToClockSkew,
	}, nil
}

// readOverwriteCounts fetches /ledger from every region, and sums the counts of overwritten writes for the tested data class.
func (c *Runner) readOverwriteCounts() (sum OverwriteCounts, err error) {
	for _, region := range c.clients {
		ledger, err := history.ReadLedger(region)
		if err != nil {
			return sum, err
		}
		for _, row := range ledger {
			if row.Class == c.cfg.Class.String() {
				sum.CausallySuperseded += row.Superseded
				sum.LostToConcurrentWrite += row.Concurrent
				sum.LostToClockSkew += row.ClockSkew
			}
		}
	}
	return sum, nil
}
