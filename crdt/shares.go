package crdt

import (
	"maps"
	"math/big"
)

// Share is what one log has added to a counter that can be deleted. An event has the whole share, and a deletion says how much
// of it its region had seen. A log that sees its share all taken begins a new one, from 0.
type Share struct {
	PN           // the whole share
	Taken PN     // the part that deletions have taken
	Born  uint64 // the entry of its first write; 0 if that is unknown and the log had no share before
	// Ended has, by log, the first entry with a deletion that took all of the share; nil if something is left. It is never changed in place.
	Ended Vector
}

// Left is the part of the share that counts.
func (s Share) Left() PN { return PN{P: s.P - s.Taken.P, N: s.N - s.Taken.N} }

// Equal reports whether two shares are the same.
func (s Share) Equal(t Share) bool {
	return s.PN == t.PN && s.Taken == t.Taken && s.Born == t.Born && maps.Equal(s.Ended, t.Ended)
}

// endedFor reports whether an event of a log, which had applied deps, has seen the share all taken.
func (s Share) endedFor(log Origin, deps Vector) bool {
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

// Shares are a Counter that can be deleted: a deletion takes what its region had seen, and concurrent writes stay. Delivery must
// be causal (I6).
type Shares map[Origin]Share

// Live returns the whole shares of which something is left: what a deletion lists.
func (c Shares) Live() Counter {
	live := make(Counter, len(c))
	for o, s := range c {
		if s.Ended == nil {
			live[o] = s.PN
		}
	}
	return live
}

// Exists reports whether a write is left.
func (c Shares) Exists() bool {
	for _, s := range c {
		if s.Ended == nil {
			return true
		}
	}
	return false
}

// Add is Counter.Add. It begins a new share if that of o is all taken.
func (c Shares) Add(o Origin, by int64) (PN, bool) {
	if c[o].Ended != nil {
		return PN{}.add(by)
	}
	return c[o].add(by)
}

// Put merges a write that has the whole share of its log. deps is what that had applied.
func (c Shares) Put(write Meta, pn PN, deps Vector) {
	s, known := c[write.Origin]
	if !known || s.endedFor(write.Origin, deps) {
		s = Share{Born: write.Seq}
	}
	c[write.Origin] = s.join(Share{PN: pn})
}

// Take merges a deletion that lists seen. It leaves a share alone whose first write it had not seen: it lists an earlier one.
func (c Shares) Take(deletion Meta, seen Counter, deps Vector) {
	for o, pn := range seen {
		if s, known := c[o]; known && (o == deletion.Origin || deps[o] >= s.Born) {
			c[o] = s.join(Share{PN: pn, Taken: pn, Ended: Vector{deletion.Origin: deletion.Seq}})
		}
	}
}

// Collect forgets the shares that every region has seen all taken, and reports whether such shares remain.
func (c Shares) Collect(stable Vector) (remain bool) {
	for o, s := range c {
		if s.endedFor(Origin{}, stable) {
			delete(c, o)
		} else if s.Ended != nil {
			remain = true
		}
	}
	return remain
}

// Value is the sum of what is left of all shares.
func (c Shares) Value() *big.Int {
	sum, part := new(big.Int), new(big.Int)
	for _, s := range c {
		left := s.Left()
		sum.Add(sum, part.SetInt64(left.P-left.N))
	}
	return sum
}

// Union merges two states of a counter that was never deleted. It changes neither.
func (c Shares) Union(d Shares) Shares {
	both := Shares{}
	maps.Copy(both, c)
	for o, s := range d {
		both[o] = both[o].join(s)
	}
	return both
}

// JoinShares merges a counter of two states, of which one has applied av and the other bv. The state that has more of a log
// knows that log's present share. A share that a state lacks, although it has all of its writes, was deleted and collected.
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
