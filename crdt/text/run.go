package text

import (
	"cmp"

	"github.com/pangea-db/pangea/crdt"
)

// ID identifies a character (a Unicode code point). Each log numbers the characters that it inserts into a text,
// starting at 1. The zero ID denotes the start of the text.
type ID struct {
	Origin crdt.Origin
	N      uint64
}

// Compare orders IDs by log, then by number.
func (id ID) Compare(o ID) int {
	return cmp.Or(id.Origin.Compare(o.Origin), cmp.Compare(id.N, o.N))
}

// CharRange denotes Count consecutively numbered characters from one log, starting at ID.
type CharRange struct {
	ID
	Count int
}

// Run is a sequence of adjacent characters with consecutive IDs, stored as one table row. Its ID is that of its first
// character.
//
// Each text begins with an empty sentinel run. The sentinel's Seen field holds the version up to which history has been
// garbage-collected.
type Run struct {
	ID
	Place   int64 // the sort key of the run within the text; each region assigns its own
	Text    string
	Seq     uint64      // the log entry that inserted the first character
	Removed crdt.Vector // the log entries that removed the run; empty while the run is visible

	// After and Seen order the run among concurrent insertions at the same position. They are cleared once every region
	// has applied the run. Seen is nil if the run needs no further garbage collection.
	After ID          // the character after which the run was inserted
	Seen  crdt.Vector // the version vector that the inserting region had applied
}

func (r *Run) isRemoved() bool { return len(r.Removed) > 0 }

// isVisibleAtVersion reports whether the given version includes the run's insertion but not its removal.
func (r *Run) isVisibleAtVersion(version crdt.Vector) bool {
	return version[r.Origin] >= r.Seq && !r.isRemovedAtVersion(version)
}

func (r *Run) isRemovedAtVersion(version crdt.Vector) bool {
	for o, seq := range r.Removed {
		if version[o] >= seq {
			return true
		}
	}
	return false
}

// causallyFollows reports whether the insertion of the run o causally precedes the insertion of the run r. Runs from the same
// origin are ordered by character number, even within one log entry.
func (r *Run) causallyFollows(o *Run) bool {
	if o.Origin == r.Origin {
		return o.N < r.N
	}
	return r.Seen[o.Origin] >= o.Seq
}
