package crdt

import (
	"cmp"
	"slices"
)

// Deletion is the deletion of a whole record. It ranks above each deletion of that record that its region had seen.
type Deletion struct {
	Meta
	// Expired is set if the record had expired. Such deletions of equal rank are the same deletion, whoever made them.
	Expired bool
	// Deps is what its region had applied.
	Deps Vector
	// Succession is zero, except in an expiry deletion that ranks by the generation that it ends.
	Succession
}

// Succession ranks an expiry deletion directly above the deletion that began the expired record. Regions that end the same record
// therefore make the same deletion, even if they know different expiries of it, and none of them ends what another wrote afterwards.
//
// The stamp of such a deletion is one above Life.Start of the generation that it ends. It is 0 if its region stored no earlier
// deletion, because there was none or because its tombstone was collected. The rank then follows from the dependencies.
type Succession struct {
	// Expiry is when the record expired, and thus when the next generation starts. It is not 0, and not below the deletion's stamp.
	Expiry Stamp
	// After is the entry with the deletion that began the expired record. It is zero if the stamp is 0.
	After Dot
}

// Start is the stamp from which the generation that d begins counts.
func (d Deletion) Start() Stamp { return max(d.Stamp, d.Expiry) }

// follows reports whether the region of d had applied e.
func (d Deletion) follows(e Deletion) bool {
	if d.Origin == e.Origin {
		return d.Ordinal > e.Ordinal
	}
	return d.Saw(e.Meta)
}

// unranked reports whether the stamp of d does not say its rank.
func (d Deletion) unranked() bool { return d.Expiry != 0 && d.Stamp == 0 }

// compare orders deletions by rank. It returns 0 if they are the same deletion.
func (d Deletion) compare(e Deletion) int {
	switch {
	case !d.unranked() && !e.unranked():
		if order := cmp.Or(cmp.Compare(d.Stamp, e.Stamp), cmp.Compare(d.tie(), e.tie())); order != 0 || d.Expired {
			return order
		}
		return d.Compare(e.Meta)
	case !d.unranked():
		return -e.compare(d)
	case d.follows(e):
		return 1
	case e.follows(d):
		return -1
	case e.Expiry != 0 && d.Saw(Meta{Origin: e.After.Origin, Seq: e.After.Seq}):
		return 0
	}
	// A tombstone is collected only when every region has it. So e, which is concurrent, has seen all deletions that d has seen, and
	// it ends a later generation or is explicit.
	return -1
}

// tie orders the kinds of deletions that have one stamp.
func (d Deletion) tie() int {
	switch {
	case d.Expiry != 0:
		return 0
	case d.Expired:
		return 1
	}
	return 2
}

// Saw reports whether the region of d had seen a write.
func (d Deletion) Saw(write Meta) bool { return write.SeenBy(d.Origin, d.Deps) }

// Life names the present life of a record by the latest deletion: the record consists of the writes that had seen it. There are
// several only if they are the same one, sorted by stamp and origin. The zero Life is that of a record that was never deleted, or whose
// deletion is forgotten because nothing concurrent can come.
type Life []Deletion

// Stamp is that of the deletion; 0 if there is none.
func (l Life) Stamp() Stamp {
	if len(l) == 0 {
		return 0
	}
	return l[0].Stamp
}

// Latest returns the deletion of l that has the latest Start. It returns the zero Deletion if there is none.
func (l Life) Latest() (latest Deletion) {
	for i, d := range l {
		if i == 0 || d.Start() > latest.Start() {
			latest = d
		}
	}
	return latest
}

// Start is the stamp from which the generation counts. A later deletion starts above it.
func (l Life) Start() Stamp { return l.Latest().Start() }

// Compare orders lives by their deletions. It returns 0 if they are the same life.
func (l Life) Compare(m Life) int {
	if len(l) == 0 || len(m) == 0 {
		return cmp.Compare(len(l), len(m))
	}
	return l[0].compare(m[0])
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
