package crdt

import (
	"cmp"
	"slices"
)

// Deletion is the deletion of a whole record. It has a higher stamp than each deletion of that record that its region had seen.
type Deletion struct {
	Meta
	// Expired: the record had reached its end. Such deletions with one stamp are the same deletion, whoever made them.
	Expired bool
	// Deps is what its region had applied.
	Deps Vector
}

// Saw reports whether the region of d had seen a write.
func (d Deletion) Saw(write Meta) bool { return write.SeenBy(d.Origin, d.Deps) }

// Life names the present life of a record by the latest deletion: the record consists of the writes that had seen it. There are
// several only if they are the same one, sorted by origin. The zero Life is that of a record that was never deleted, or whose
// deletion is forgotten because nothing concurrent can come.
type Life []Deletion

// Stamp is that of the deletion; 0 if there is none.
func (l Life) Stamp() Stamp {
	if len(l) == 0 {
		return 0
	}
	return l[0].Stamp
}

// Compare orders lives by their deletions. It returns 0 if they are the same life.
func (l Life) Compare(m Life) int {
	if len(l) == 0 || len(m) == 0 {
		return cmp.Compare(len(l), len(m))
	}
	switch a, b := l[0], m[0]; {
	case a.Stamp != b.Stamp || a.Expired && b.Expired:
		return cmp.Compare(a.Stamp, b.Stamp)
	case a.Expired:
		return -1
	case b.Expired:
		return 1
	default:
		return a.Compare(b.Meta)
	}
}

// Join returns the later of two lives. It changes neither.
func (l Life) Join(m Life) Life {
	switch order := l.Compare(m); {
	case order > 0:
		return l
	case order < 0:
		return m
	}
	both := slices.Concat(l, m)
	slices.SortFunc(both, func(a, b Deletion) int { return a.Compare(b.Meta) })
	return slices.CompactFunc(both, func(a, b Deletion) bool { return a.Origin == b.Origin })
}

// Admits reports whether a write belongs to the life. deps is what its region had applied.
func (l Life) Admits(write Meta, deps Vector) bool {
	return len(l) == 0 || l.Spares(write) || slices.ContainsFunc(l, func(d Deletion) bool { return d.SeenBy(write.Origin, deps) })
}

// Spares reports whether a write belongs to the life although it had not seen the deletion: it is later, and of an unmet epoch.
// Its region may have been restored from before deletions that others have forgotten, and those regions cannot refuse the write.
func (l Life) Spares(write Meta) bool { return write.Origin.Unmet() && write.Stamp > l.Stamp() }

// Saw reports whether a write was seen by the deletion, or by one that is the same.
func (l Life) Saw(write Meta) bool {
	return slices.ContainsFunc(l, func(d Deletion) bool { return d.Saw(write) })
}

// BegunIn reports whether the life has begun in a state that has applied v.
func (l Life) BegunIn(v Vector) bool {
	return len(l) == 0 || slices.ContainsFunc(l, func(d Deletion) bool { return v[d.Origin] >= d.Seq })
}
