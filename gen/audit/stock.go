package audit

import (
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/pangea-db/pangea/region"
)

// WriteOutcome is what a client knows about the effect of a write to a stock.
type WriteOutcome int

const (
	Refused         WriteOutcome = iota // the write had no effect
	Unknown                             // the write may have taken effect
	AckedButLosable                     // the write was acknowledged, but may be lost with the disks of its region
	Durable                             // the write was acknowledged and must not be lost
)

// UnitsByOutcome counts the units that writes added to or took from a stock, indexed by WriteOutcome.
type UnitsByOutcome [Durable + 1]int64

// Acknowledged returns the number of units in acknowledged writes.
func (u UnitsByOutcome) Acknowledged() int64 { return u[Durable] + u[AckedButLosable] }
func (u UnitsByOutcome) upperBound() int64   { return u.Acknowledged() + u[Unknown] }

func (u UnitsByOutcome) String() string {
	return fmt.Sprintf("%d durable, %d possibly lost with disks, %d of unknown outcome", u[Durable], u[AckedButLosable], u[Unknown])
}

// StockLevel is a region's response to a read of a stock.
type StockLevel struct {
	region.StockLevel
	Shares         map[string]int64 // units on sale, by region
	FrozenByRegion map[string]int64 `json:"frozen_in"` // the units withheld from sale because they may already have been sold, by region
}

// StockChecker records the writes of clients to one stock (inventory count) and checks the stock's level against them.
// BeginWrite is safe for concurrent use. The other methods require that no write is in flight.
type StockChecker struct {
	Key          string
	MayOversell  atomic.Bool // whether an undetected restore permits a region to sell units twice
	MayLoseUnits bool        // whether an injected fault permits the loss of acknowledged additions to the stock

	mu           sync.Mutex
	Added, Taken UnitsByOutcome
	oversoldErr  error // the violation recorded when sales first exceeded additions
}

// BeginWrite records a write of n units that is about to be sent, and returns a function that records its outcome.
func (s *StockChecker) BeginWrite(add bool, n int64) (finish func(WriteOutcome)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	units := &s.Taken
	if add {
		units = &s.Added
	}
	units[Unknown] += n
	return func(outcome WriteOutcome) {
		s.mu.Lock()
		defer s.mu.Unlock()
		units[Unknown] -= n
		units[outcome] += n
		if s.oversoldErr == nil && s.Taken.Acknowledged() > s.Added.upperBound() {
			s.oversoldErr = GuaranteeViolationf("no more is sold than was added (I18)", "%v", s)
		}
	}
}

func (s *StockChecker) String() string {
	return fmt.Sprintf("%s: added: %v; taken: %v", s.Key, s.Added, s.Taken)
}

// CheckBalance checks that the recorded writes explain the given stock level, and that sales never exceeded additions.
// If a sale was lost with a region's disks, its units may reappear as frozen (withheld from sale), but never on sale.
func (s *StockChecker) CheckBalance(l region.StockLevel) error {
	switch {
	case l.UnsoldUnits+s.Taken.upperBound() < s.Added[Durable] && !s.MayLoseUnits:
		return GuaranteeViolationf("no unit of a stock vanishes without a cause", "%v; %d left, %d frozen", s, l.UnsoldUnits, l.FrozenUnits)
	case s.MayOversell.Load():
		return nil
	case s.oversoldErr == nil && l.UnsoldUnits+max(s.Taken.Acknowledged()-l.FrozenUnits, s.Taken[Durable]) > s.Added.upperBound():
		return GuaranteeViolationf("no unit of a stock appears without a cause", "%v; %d left, %d frozen", s, l.UnsoldUnits, l.FrozenUnits)
	}
	return s.oversoldErr
}

// CheckFrozenUnits checks that every frozen unit (withheld from sale) in the stock level belongs to a region for which
// mayFreeze returns true.
func (s *StockChecker) CheckFrozenUnits(l StockLevel, mayFreeze func(region string) bool) error {
	var attributed int64
	for name, n := range l.FrozenByRegion {
		if attributed += n; !mayFreeze(name) {
			return GuaranteeViolationf("stock is frozen only where disks were harmed", "%s: %d units of %s are frozen", s.Key, n, name)
		}
	}
	if attributed != l.FrozenUnits {
		return GuaranteeViolationf("frozen units are attributed to regions", "%s: %d units are frozen, by region %v", s.Key, l.FrozenUnits, l.FrozenByRegion)
	}
	return nil
}

// ReleasableUnits returns how many of the frozen (withheld) units in the stock level can safely go on sale, assuming
// that every sale of unknown outcome happened.
func (s *StockChecker) ReleasableUnits(l region.StockLevel) int64 {
	return max(0, min(l.FrozenUnits, s.Added.Acknowledged()-s.Taken.upperBound()-(l.UnsoldUnits-l.FrozenUnits)))
}

// CheckLevelAfterRelease checks the stock level after an operator has put frozen units back on sale. Exactly onSale
// units must be left, and none may be frozen.
func (s *StockChecker) CheckLevelAfterRelease(l region.StockLevel, onSale int64) error {
	if l.UnsoldUnits != onSale || l.FrozenUnits > 0 {
		return GuaranteeViolationf("a release puts on sale what was counted", "%s: %d left and %d frozen, want %d and 0", s.Key, l.UnsoldUnits, l.FrozenUnits, onSale)
	}
	return nil
}

// CheckSoldOut checks that buyers who emptied a stock of onSale units took each unit exactly once.
func CheckSoldOut(key string, onSale int64, taken UnitsByOutcome, left int64) error {
	if left > 0 || taken.Acknowledged() > onSale || taken.upperBound() < onSale {
		return GuaranteeViolationf("what is on sale can be sold, once", "%s: on sale: %d; taken: %v; left: %d", key, onSale, taken, left)
	}
	return nil
}
