package crdt

import (
	"maps"
	"math/big"
)

// Share is one log's contribution to a deletable counter. Each write event carries the share's running totals, and a
// deletion carries the totals that the deleting region had observed. A log that sees its share fully deleted starts a
// new share from 0.
type Share struct {
	PN           // the running totals, including the deleted part
	Taken PN     // the part of the totals that deletions have removed
	Born  uint64 // the entry of the share's first write; 0 if it is unknown and the log had no earlier share
	// Ended maps each log to its first entry that deleted the entire share. It is nil while part of the share remains.
	// The map is never modified in place.
	Ended Vector
}

// Left returns the part of the share that has not been deleted.
func (s Share) Left() PN { return PN{P: s.P - s.Taken.P, N: s.N - s.Taken.N} }

// Equal reports whether two shares are the same.
func (s Share) Equal(t Share) bool {
	return s.PN == t.PN && s.Taken == t.Taken && s.Born == t.Born && maps.Equal(s.Ended, t.Ended)
}

// fullyDeletedFor reports whether an event in log with the dependencies deps has seen a deletion of the entire share.
func (s Share) fullyDeletedFor(log Origin, deps Vector) bool {
	for o, seq := range s.Ended {
		if o == log || deps[o] >= seq {
			return true
		}
	}
	return false
}

// join merges two states of one share.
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

// Live returns the running totals of all shares that are not fully deleted. A deletion event carries this value.
func (c Shares) Live() Counter {
	live := make(Counter, len(c))
	for o, s := range c {
		if s.Ended == nil {
			live[o] = s.PN
		}
	}
	return live
}

// Exists reports whether any share is not fully deleted.
func (c Shares) Exists() bool {
	for _, s := range c {
		if s.Ended == nil {
			return true
		}
	}
	return false
}

// Add is like Counter.Add, but starts a new share if the share of origin o is fully deleted.
func (c Shares) Add(o Origin, by int64) (PN, bool) {
	if c[o].Ended != nil {
		return PN{}.add(by)
	}
	return c[o].add(by)
}

// Put merges a write whose log's share now has the running totals pn. deps is the version vector that the writing
// region had applied.
func (c Shares) Put(write Meta, pn PN, deps Vector) {
	s, known := c[write.Origin]
	if !known || s.fullyDeletedFor(write.Origin, deps) {
		s = Share{Born: write.Seq}
	}
	c[write.Origin] = s.join(Share{PN: pn})
}

// Take merges a deletion that had observed the totals in seen. It skips a share whose first write the deletion had not
// seen, because the totals in seen then belong to an earlier share of the same log.
func (c Shares) Take(deletion Meta, seen Counter, deps Vector) {
	for o, pn := range seen {
		if s, known := c[o]; known && (o == deletion.Origin || deps[o] >= s.Born) {
			c[o] = s.join(Share{PN: pn, Taken: pn, Ended: Vector{deletion.Origin: deletion.Seq}})
		}
	}
}

// Collect discards the fully deleted shares whose deletion is covered by stable. It reports whether other fully deleted
// shares remain.
func (c Shares) Collect(stable Vector) (remain bool) {
	for o, s := range c {
		if s.fullyDeletedFor(Origin{}, stable) {
			delete(c, o)
		} else if s.Ended != nil {
			remain = true
		}
	}
	return remain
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

// JoinShares merges the counters a and b of two states whose version vectors are av and bv. The state that has applied
// more of a log has that log's current share. If a state lacks a share although it has applied all of the share's
// writes, the share was deleted and garbage-collected.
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
