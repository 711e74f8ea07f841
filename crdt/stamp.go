package crdt

import (
	"cmp"
	"time"
)

// Stamp is a reading of the hybrid logical clock that each key has: 48 bits of
// milliseconds since 1970 and 16 bits of counter (Kulkarni et al., 2014). Stamps compare
// as integers. Those of different keys are never compared, so no region has a clock
// besides the physical one, and one that was ahead leaves nothing behind.
type Stamp int64

const counterBits = 16

// StampAt is the first stamp of t's millisecond. A clock before 1970 reads as
// 1970: no stamp is negative, so that any write beats an empty register.
func StampAt(t time.Time) Stamp { return Stamp(max(0, t.UnixMilli()) << counterBits) }

// Time is the physical part of s.
func (s Stamp) Time() time.Time { return time.UnixMilli(int64(s) >> counterBits) }

// Next is the stamp of a write that replaces one with stamp s: past s, so that who saw a
// write beats it whatever the clocks say, and not behind the physical clock.
//
// If s is more than a second ahead of that clock, the clock that gave it was wrong. Until
// time has passed s, the low bits of the next stamps count the milliseconds: of two
// writes that both replace s, unaware of each other, the later one still wins.
func (s Stamp) Next(physical time.Time) Stamp {
	const (
		second = 1000 << counterBits
		lap    = 1 << 24 // milliseconds until the low bits begin again: 4.7 hours
		behind = 10_000  // milliseconds that the last writer's clock may have been ahead of this one
	)
	next := max(s+1, StampAt(physical))
	if next <= StampAt(physical)+second {
		return next
	}
	if late := (Stamp(physical.UnixMilli()) - next) & (lap - 1); late < lap-behind {
		next += late
	}
	return next
}

// Decided is the stamp of a decision in a term that replaces one with stamp s: past s, and past those of all
// earlier terms. Clocks have no part in it. Stamps of clocks stay below the first term until the year 4200.
func (s Stamp) Decided(term uint64) Stamp { return max(s+1, termStamp(term)) }

// After reports whether s is of a later term.
func (s Stamp) After(term uint64) bool { return s >= termStamp(term+1) }

// Term returns the term of a stamp that Decided has made.
func (s Stamp) Term() uint64 { return uint64(s-termStamp(0)) >> 32 }

// termStamp is the first stamp of a term, which has room for 2^32 decisions about one key.
func termStamp(term uint64) Stamp { return 1<<62 + Stamp(term)<<32 }

// Meta identifies one write and places it in the total order of all writes.
type Meta struct {
	Stamp   Stamp
	Origin  Origin
	Seq     uint64 // entry of the origin's log that carried it
	Ordinal uint64 // number of the event within that log
}

// Compare orders writes by (stamp, region, epoch, ordinal): a total order, as an
// ordinal is used once in a log. It alone decides which of two writes survives (I8).
func (m Meta) Compare(o Meta) int {
	return cmp.Or(
		cmp.Compare(m.Stamp, o.Stamp),
		m.Origin.Compare(o.Origin),
		cmp.Compare(m.Ordinal, o.Ordinal),
	)
}

// SeenBy reports whether a write of origin by, whose region had applied deps, was
// made by someone who had seen m.
func (m Meta) SeenBy(by Origin, deps Vector) bool {
	return m.Origin == by || deps[m.Origin] >= m.Seq
}
