package crdt

// Register is a last-writer-wins register. The zero value is empty and loses to any write. Null marks a tombstone, such
// as a removed prefs field or a released handle. A tombstone has a stamp, and wins or loses like any other write.
type Register struct {
	Meta
	Value string
	Null  bool
}

// Empty reports whether nothing was ever written to r.
func (r Register) Empty() bool { return r.Origin == Origin{} }

// Merge returns the later of a and b.
func Merge(a, b Register) Register {
	if a.Compare(b.Meta) >= 0 {
		return a
	}
	return b
}

// Verdict is the reason why a write is no longer stored (I9).
type Verdict uint8

const (
	// Superseded means that the write was overwritten by a write that had seen it. This is not a conflict.
	Superseded Verdict = iota + 1
	// Concurrent means that the write lost to a concurrent write.
	Concurrent
	// ClockSkew means that the write lost to a write that causally preceded it. This is possible only with wall-clock
	// stamps.
	ClockSkew
	// Removed means that the write was deleted on purpose, or was a tombstone that has been garbage-collected.
	Removed
)

// Verdicts lists every reason for which a write can be dropped, in the order of the ledger's columns.
func Verdicts() []Verdict { return []Verdict{Superseded, Concurrent, ClockSkew, Removed} }

// String returns the name used in the ledger, in metrics and in the conflicts table.
func (v Verdict) String() string {
	switch v {
	case Superseded:
		return "superseded"
	case Concurrent:
		return "concurrent"
	case ClockSkew:
		return "clock-skew"
	case Removed:
		return "removed"
	default:
		return "none"
	}
}

// Loss describes a write that a merge dropped, the write that won, and the reason.
type Loss struct {
	Loser, Winner Register
	Verdict       Verdict
}

// Put merges the arriving write into the stored register and returns the winner. deps is the version vector that the
// writing region had applied. The boolean result is false if no write was lost, because stored was empty or arriving is
// a duplicate.
func Put(stored, arriving Register, deps Vector) (Register, Loss, bool) {
	winner := Merge(stored, arriving)
	if stored.Empty() || stored.Meta == arriving.Meta {
		return winner, Loss{}, false
	}
	saw := stored.SeenBy(arriving.Origin, deps)
	loss := Loss{Loser: stored, Winner: arriving, Verdict: Concurrent}
	if saw {
		loss.Verdict = Superseded
	}
	if winner.Meta == stored.Meta {
		loss = Loss{Loser: arriving, Winner: stored, Verdict: Concurrent}
		if saw {
			loss.Verdict = ClockSkew
		}
	}
	return winner, loss, true
}
