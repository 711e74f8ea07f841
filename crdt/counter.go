package crdt

import "math/big"

// PN is one origin's share of a counter: P is the sum of its increments, and N the sum of its decrements. Both only
// grow.
type PN struct{ P, N int64 }

// MaxPN is the upper bound on one origin's total increments (PN.P) and total decrements (PN.N). The bound keeps the sum
// over all origins from overflowing.
const MaxPN = int64(1) << 60

// Counter is a PN-Counter (Shapiro et al., 2011). It maps each origin to its share: the totals of that origin's
// increments and decrements.
type Counter map[Origin]PN

// Put raises the share of origin o to pn, and reports whether the counter changed. Shares only grow, so the maximum is
// the newer value, and Put is idempotent.
func (c Counter) Put(o Origin, pn PN) bool {
	old := c[o]
	c[o] = old.max(pn)
	return c[o] != old
}

// Join merges d into c.
func (c Counter) Join(d Counter) {
	for o, pn := range d {
		c.Put(o, pn)
	}
}

// Add returns the totals that origin o would have after adding the given amount, which may be negative. It returns
// false if a total would exceed MaxPN. It does not modify the counter.
func (c Counter) Add(o Origin, by int64) (PN, bool) { return c[o].add(by) }

func (pn PN) add(by int64) (PN, bool) {
	part := &pn.P
	amount := uint64(by)
	if by < 0 {
		part, amount = &pn.N, uint64(-by)
	}
	if amount > uint64(MaxPN-*part) {
		return PN{}, false
	}
	*part += int64(amount)
	return pn, true
}

// Value returns all increments minus all decrements. The sum over many origins may not fit in an int64.
func (c Counter) Value() *big.Int {
	sum, part := new(big.Int), new(big.Int)
	for _, pn := range c {
		sum.Add(sum, part.SetInt64(pn.P-pn.N))
	}
	return sum
}
