package crdt

import (
	"maps"
	"math/big"
)

// Share is one origin's contribution to a counter that can be deleted. An increment replicates the origin's running
// totals. A deletion replicates the totals that the deleting region had observed, and these are subtracted. Once an
// origin sees its whole contribution deleted, it starts a new Share from 0.
type Share struct {
	PN           // the running totals, including the deleted part
	Taken PN     // the part of the totals that deletions have removed
	Born  uint64 // the sequence number of the log entry that started this share; may be 0 for an origin's first share
	// Ended holds the log position of each origin's first deletion of this entire share. It is nil unless the share is
	// fully deleted. The map is never modified in place.
	Ended Vector
}

// Left returns the part of the share that has not been deleted.
func (s Share) Left() PN { return PN{P: s.P - s.Taken.P, N: s.N - s.Taken.N} }

// Equal reports whether two shares are the same.
func (s Share) Equal(t Share) bool {
	return s.PN == t.PN && s.Taken == t.Taken && s.Born == t.Born && maps.Equal(s.Ended, t.Ended)
}

// wasFullyDeletedBefore reports whether the share was fully deleted causally before an event with the given log and
// dependencies.
func (s Share) wasFullyDeletedBefore(log Origin, deps Vector) bool {
	for o, seq := range s.Ended {
		if o == log || deps[o] >= seq {
			return true
		}
	}
	return false
}

// join merges two replicas of one origin's share of a counter.
func (s Share) join(t Share) Share {
	both := Share{PN: s.max(t.PN), Taken: s.Taken.max(t.Taken), Born: max(s.Born, t.Born)}
	for _, one := range []Share{s, t} {
		if one.Taken != both.PN {
			continue
		}
		for o, seq := range one.Ended {
			if first, known := both.Ended[o]; !known || seq < first {
				both.Ended = both.Ended.Clone()
				both.Ended[o] = seq
			}
		}
	}
	return both
}

func (pn PN) max(other PN) PN { return PN{P: max(pn.P, other.P), N: max(pn.N, other.N)} }

// Shares is a Counter that can be deleted. A deletion removes the increments that the deleting region had observed, and
// concurrent increments survive. Delivery must be causal (I6).
type Shares map[Origin]Share

// Live returns the running totals of each origin whose contribution to the counter is not fully deleted. A deletion
// event carries these totals to state what it removes.
func (c Shares) Live() Counter {
	live := make(Counter, len(c))
	for o, s := range c {
		if s.Ended == nil {
			live[o] = s.PN
		}
	}
	return live
}

// Exists reports whether the counter exists, that is, whether some origin's contribution is not fully deleted.
func (c Shares) Exists() bool {
	for _, s := range c {
		if s.Ended == nil {
			return true
		}
	}
	return false
}

// Add is like Counter.Add, but restarts from 0 if the origin's earlier contribution was fully deleted.
func (c Shares) Add(o Origin, by int64) (PN, bool) {
	if c[o].Ended != nil {
		return PN{}.add(by)
	}
	return c[o].add(by)
}

// Put applies an increment or decrement to the counter. pn holds the new running totals of the writing origin, and deps
// is the version vector that the writing region had applied.
func (c Shares) Put(write Meta, pn PN, deps Vector) {
	s, known := c[write.Origin]
	if !known || s.wasFullyDeletedBefore(write.Origin, deps) {
		s = Share{Born: write.Seq}
	}
	c[write.Origin] = s.join(Share{PN: pn})
}

// Take applies a deletion to the counter by subtracting the totals that the deleting region had observed. It skips any
// origin that has since restarted its totals from 0.
func (c Shares) Take(deletion Meta, deletedTotals Counter, deps Vector) {
	for o, pn := range deletedTotals {
		if s, known := c[o]; known && (o == deletion.Origin || deps[o] >= s.Born) {
			c[o] = s.join(Share{PN: pn, Taken: pn, Ended: Vector{deletion.Origin: deletion.Seq}})
		}
	}
}

// Collect drops the counter's fully deleted shares once every region has applied their deletion. stable is the version
// vector that all regions have applied. Collect reports whether any fully deleted shares remain.
func (c Shares) Collect(stable Vector) (tombstonesRemain bool) {
	for o, s := range c {
		if s.wasFullyDeletedBefore(Origin{}, stable) {
			delete(c, o)
		} else if s.Ended != nil {
			tombstonesRemain = true
		}
	}
	return tombstonesRemain
}

// Value returns the counter's value: the sum of the undeleted parts of all shares.
func (c Shares) Value() *big.Int {
	sum, part := new(big.Int), new(big.Int)
	for _, s := range c {
		left := s.Left()
		sum.Add(sum, part.SetInt64(left.P-left.N))
	}
	return sum
}

// Union merges two states of a counter that was never deleted. It modifies neither c nor d.
func (c Shares) Union(d Shares) Shares {
	both := Shares{}
	maps.Copy(both, c)
	for o, s := range d {
		both[o] = both[o].join(s)
	}
	return both
}

// JoinShares merges the counters a and b of two replicas whose version vectors are av and bv. For each origin, the
// replica that has applied more of the origin's log has the current totals. If that replica stores no totals for the
// origin, they were deleted and garbage-collected, and the result omits them.
func JoinShares(a, b Shares, av, bv Vector) Shares {
	joined := Shares{}
	take := func(ahead, behind Shares, aheadAt, behindAt Vector) {
		for o, s := range ahead {
			switch t, both := behind[o]; {
			case aheadAt[o] < behindAt[o]:
			case both && behindAt[o] >= s.Born:
				joined[o] = s.join(t)
			case aheadAt[o] > behindAt[o]:
				joined[o] = s
			}
		}
	}
	take(a, b, av, bv)
	take(b, a, bv, av)
	return joined
}
