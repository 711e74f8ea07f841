package crdt

import (
	"cmp"
	"slices"
)

// Deletion is the tombstone of a whole record. It ranks above every deletion of that record that the deleting region
// had applied.
type Deletion struct {
	Meta
	// Expired is true if the record was deleted because it had expired. Expiry deletions of equal rank are equivalent,
	// even if different regions wrote them.
	Expired bool
	// Deps is the version vector that the deleting region had applied.
	Deps Vector
	// ExpiryRank is set only for an expiry deletion that is ranked by the generation that it ends.
	ExpiryRank
}

// ExpiryRank ranks an expiry deletion directly above the deletion that began the expired generation of the record.
// Regions that expire the same generation therefore write equivalent deletions, even if they know different expiry
// times, and none of these deletions removes what another region wrote to the next generation.
//
// The stamp of such a deletion is one above Lifecycle.Start of the generation that it ends. The stamp is 0 if the
// region stored no earlier deletion, because there was none or because its tombstone was collected. The rank then
// follows from the dependencies.
type ExpiryRank struct {
	// Expiry is when the record expired, and thus when the next generation starts. It is not 0, and not below the deletion's stamp.
	Expiry Stamp
	// Previous is the log entry of the deletion that began the expired generation. It is zero if the deletion's stamp
	// is 0.
	Previous Dot
}

// Start returns the stamp at which the generation after d starts.
func (d Deletion) Start() Stamp { return max(d.Stamp, d.Expiry) }

// follows reports whether d causally follows e, that is, whether the region that wrote d had applied e.
func (d Deletion) follows(e Deletion) bool {
	if d.Origin == e.Origin {
		return d.Ordinal > e.Ordinal
	}
	return d.Saw(e.Meta)
}

// unranked reports whether d has no stamp, so that its rank must be derived from its dependencies.
func (d Deletion) unranked() bool { return d.Expiry != 0 && d.Stamp == 0 }

// compare orders deletions by rank. It returns 0 if d and e are equivalent.
func (d Deletion) compare(e Deletion) int {
	switch {
	case !d.unranked() && !e.unranked():
		if order := cmp.Or(cmp.Compare(d.Stamp, e.Stamp), cmp.Compare(d.tieBreak(), e.tieBreak())); order != 0 || d.Expired {
			return order
		}
		return d.Compare(e.Meta)
	case !d.unranked():
		return -e.compare(d)
	case d.follows(e):
		return 1
	case e.follows(d):
		return -1
	case e.Expiry != 0 && d.Saw(Meta{Origin: e.Previous.Origin, Seq: e.Previous.Seq}):
		return 0
	}
	// A tombstone is collected only after every region has applied it. The concurrent deletion e has therefore seen all
	// deletions that d has seen, so e either ends a later generation or is an explicit deletion.
	return -1
}

// tieBreak orders deletions with equal stamps: ranked expiry deletions first, then other expiry deletions, then
// explicit ones.
func (d Deletion) tieBreak() int {
	switch {
	case d.Expiry != 0:
		return 0
	case d.Expired:
		return 1
	}
	return 2
}

// Saw reports whether the deleting region had applied write when it wrote d.
func (d Deletion) Saw(write Meta) bool { return write.SeenBy(d.Origin, d.Deps) }

// Lifecycle identifies the current generation of a record by the record's latest deletion. The generation consists of
// the writes that had seen this deletion. The slice has several elements only if they are equivalent expiry deletions,
// sorted by stamp and origin. It is empty if the record was never deleted, or if the tombstone was collected because no
// concurrent write can still arrive.
type Lifecycle []Deletion

// Stamp returns the stamp of the latest deletion, or 0 if there is none.
func (l Lifecycle) Stamp() Stamp {
	if len(l) == 0 {
		return 0
	}
	return l[0].Stamp
}

// Latest returns the deletion of l that has the latest Start. It returns the zero Deletion if there is none.
func (l Lifecycle) Latest() (latest Deletion) {
	for i, d := range l {
		if i == 0 || d.Start() > latest.Start() {
			latest = d
		}
	}
	return latest
}

// Start returns the stamp at which the current generation starts. Every later generation starts at a higher stamp.
func (l Lifecycle) Start() Stamp { return l.Latest().Start() }

// Compare orders generations by the rank of the deletions that began them. It returns 0 if l and m are the same
// generation.
func (l Lifecycle) Compare(m Lifecycle) int {
	if len(l) == 0 || len(m) == 0 {
		return cmp.Compare(len(l), len(m))
	}
	return l[0].compare(m[0])
}

// Join returns the later of the two generations, or the union of their deletions if they are the same. It modifies
// neither l nor m.
func (l Lifecycle) Join(m Lifecycle) Lifecycle {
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

// Admits reports whether write belongs to the current generation. deps is the version vector that the writing region
// had applied.
func (l Lifecycle) Admits(write Meta, deps Vector) bool {
	return len(l) == 0 || l.Spares(write) || slices.ContainsFunc(l, func(d Deletion) bool { return d.SeenBy(write.Origin, deps) })
}

// Spares reports whether write survives the deletion even without having seen it. That is the case if write has a later
// stamp and comes from an unsynced epoch. The writing region may have been restored from a backup older than the
// deletion. Regions that have collected the tombstone cannot reject such a write, so all regions must accept it in
// order to converge.
func (l Lifecycle) Spares(write Meta) bool { return write.Origin.Unsynced() && write.Stamp > l.Stamp() }

// Saw reports whether write causally precedes any of the deletions in l.
func (l Lifecycle) Saw(write Meta) bool {
	return slices.ContainsFunc(l, func(d Deletion) bool { return d.Saw(write) })
}

// CoveredBy reports whether v covers the record's latest deletion. It returns true if there is no deletion.
func (l Lifecycle) CoveredBy(v Vector) bool {
	return len(l) == 0 || slices.ContainsFunc(l, func(d Deletion) bool { return v[d.Origin] >= d.Seq })
}
