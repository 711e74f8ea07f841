package crdt

import "time"

// Deprecated: Use [Lifecycle].
type Life = Lifecycle

// Deprecated: Use [FirstUnsynced].
const FirstUnmet = FirstUnsynced

// Deprecated: Use [Origin.Unsynced].
func (o Origin) Unmet() bool { return o.Unsynced() }

// Deprecated: Use [Lifecycle.CoveredBy].
func (l Lifecycle) BegunIn(v Vector) bool { return l.CoveredBy(v) }

// Deprecated: Use [Stamp.NextInTerm].
func (s Stamp) Decided(term uint64) Stamp { return s.NextInTerm(term) }

// Deprecated: Use [Stock.Units].
func (s Stock) Pieces() map[Origin]int64 { return s.Units() }

// Deprecated: Use [Stock.Transferred].
func (s Stock) Gifts(from, to Origin) int64 { return s.Transferred(from, to) }

// NextStamp returns the lowest stamp that exceeds the register's stamp and is not behind clock.
//
// Deprecated: Use [Stamp.Next].
func (r Register) NextStamp(clock Stamp) Stamp { return max(clock, r.Stamp+1) }

// Tick returns the lowest stamp that exceeds s and is not behind the physical clock.
//
// Deprecated: Use [Stamp.Next].
func (s Stamp) Tick(physical time.Time) Stamp { return max(s+1, StampAt(physical)) }

// Witness advances the clock s to a received stamp. If remote is more than maxAhead past the physical clock, it returns
// s and true instead.
//
// Deprecated: [Stamp.Next] needs no shared clock.
func (s Stamp) Witness(remote Stamp, physical time.Time, maxAhead time.Duration) (now Stamp, ahead bool) {
	if remote > StampAt(physical.Add(maxAhead)) {
		return s, true
	}
	return max(s, remote), false
}
