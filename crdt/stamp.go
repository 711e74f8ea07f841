package crdt

import (
	"cmp"
	"time"
)

// Stamp is a hybrid logical timestamp: 48 bits of milliseconds since 1970 and a 16-bit counter (Kulkarni et al., 2014).
// Stamps compare as integers. Each key has its own logical clock, and stamps of different keys are never compared. A
// region therefore keeps no clock state, and a physical clock that ran ahead affects only the keys written during that
// time.
type Stamp int64

const logicalCounterBits = 16

// StampAt returns the first stamp in the millisecond of t. Times before 1970 map to 0: stamps are never negative, so
// that any write wins against an empty register.
func StampAt(t time.Time) Stamp { return Stamp(max(0, t.UnixMilli()) << logicalCounterBits) }

// Time returns the physical part of s.
func (s Stamp) Time() time.Time { return time.UnixMilli(int64(s) >> logicalCounterBits) }

// Next returns the stamp for a write that replaces a write with stamp s. The result is greater than s, regardless of
// clock skew, and is never behind the physical clock.
//
// A wrong clock may have put s more than a second into the future. All concurrent overwrites would then tie at s+1. To
// let the later overwrite win, Next encodes the current millisecond in the low bits.
func (s Stamp) Next(physical time.Time) Stamp {
	const (
		second        = 1000 << logicalCounterBits
		wrapMillis    = 1 << 24 // the time encoded in a stamp's low 24 bits wraps around after 4.7 hours
		maxSkewMillis = 10_000  // the tolerated difference between two writers' clocks
	)
	next := max(s+1, StampAt(physical))
	if next <= StampAt(physical)+second {
		return next
	}
	if late := (Stamp(physical.UnixMilli()) - next) & (wrapMillis - 1); late < wrapMillis-maxSkewMillis {
		next += late
	}
	return next
}

// NextInTerm returns the stamp for a write that an elected leader makes in the given term, replacing a write with stamp
// s. Claims and releases of handles (unique names) use such stamps.
//
// The result is greater than s and than all stamps of earlier terms, and depends on no clock. Until the year 4200 it is
// also greater than every clock-based stamp.
func (s Stamp) NextInTerm(term uint64) Stamp { return max(s+1, firstStampOfTerm(term)) }

// After reports whether s belongs to a leader term later than term.
func (s Stamp) After(term uint64) bool { return s >= firstStampOfTerm(term+1) }

// Term returns the leader term of a stamp that NextInTerm produced.
func (s Stamp) Term() uint64 { return uint64(s-firstStampOfTerm(0)) >> 32 }

// firstStampOfTerm returns the first stamp of a leader term. Each term has 2^32 stamps for each key.
func firstStampOfTerm(term uint64) Stamp { return 1<<62 + Stamp(term)<<32 }

// Meta identifies one write and places it in the total order of all writes.
type Meta struct {
	Stamp   Stamp
	Origin  Origin
	Seq     uint64 // the entry in the origin's log that carried the write
	Ordinal uint64 // the number of the event within the origin's log
}

// Compare orders writes by (stamp, region, epoch, ordinal). The order is total because ordinals are unique within a
// log. This order alone determines which of two writes survives (I8).
func (m Meta) Compare(o Meta) int {
	return cmp.Or(
		cmp.Compare(m.Stamp, o.Stamp),
		m.Origin.Compare(o.Origin),
		cmp.Compare(m.Ordinal, o.Ordinal),
	)
}

// SeenBy reports whether the write m causally precedes a write with the given origin and dependencies.
func (m Meta) SeenBy(by Origin, deps Vector) bool {
	return m.Origin == by || deps[m.Origin] >= m.Seq
}
