package crdt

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
