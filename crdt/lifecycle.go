package crdt

import (
	"cmp"
	"slices"
)

// Deletion is the tombstone of a whole record. Of several deletions of one record, only one wins. A deletion always
// wins against the deletions that causally precede it.
type Deletion struct {
	Meta
	// Expired is true if the record was deleted because its TTL had passed. Several regions may write a deletion for
	// the same expiry; if these deletions compare as equal, they count as one.
	Expired bool
	// Deps is the version vector that the deleting region had applied.
	Deps Vector
	// ExpiryRank orders a deletion that a TTL caused among the record's other deletions. It is zero if the deletion is
	// ordered by its timestamp alone.
	ExpiryRank
}

// ExpiryRank orders a deletion that a TTL caused among the other deletions of the same record.
//
// Several regions may expire a record independently, even with different expiry times. Their deletions must count as
// one, or a late deletion would remove the record after a client has recreated it. Each such deletion therefore ranks
// directly above the record's previous deletion: its stamp is the previous Lifecycle.Start plus one.
//
// If the region stores no previous deletion, the stamp is 0, and causal dependencies determine the order.
type ExpiryRank struct {
	// Expiry is the time at which the record expired. It is at least the deletion's timestamp, and never 0.
	Expiry Stamp
	// Previous is the log entry of the record's preceding deletion. It is zero if the deleting region stored no earlier
	// deletion.
	Previous Dot
}

// Start returns the timestamp at which the deletion takes effect.
func (d Deletion) Start() Stamp { return max(d.Stamp, d.Expiry) }

// causallyFollows reports whether d causally follows e, that is, whether the region that wrote d had applied e.
func (d Deletion) causallyFollows(e Deletion) bool {
	if d.Origin == e.Origin {
		return d.Ordinal > e.Ordinal
	}
	return d.Saw(e.Meta)
}

// isTTLDeletionWithoutStamp reports whether d is a TTL deletion without a timestamp. Such a deletion is ordered against other
// deletions by its causal dependencies.
func (d Deletion) isTTLDeletionWithoutStamp() bool { return d.Expiry != 0 && d.Stamp == 0 }

// compare orders two deletions of one record; the greater deletion wins. It returns 0 if both stand for the same
// deletion, as when two regions expire the record independently.
func (d Deletion) compare(e Deletion) int {
	switch {
	case !d.isTTLDeletionWithoutStamp() && !e.isTTLDeletionWithoutStamp():
		if order := cmp.Or(cmp.Compare(d.Stamp, e.Stamp), cmp.Compare(d.tieBreakRank(), e.tieBreakRank())); order != 0 || d.Expired {
			return order
		}
		return d.Compare(e.Meta)
	case !d.isTTLDeletionWithoutStamp():
		return -e.compare(d)
	case d.causallyFollows(e):
		return 1
	case e.causallyFollows(d):
		return -1
	case e.Expiry != 0 && d.Saw(Meta{Origin: e.Previous.Origin, Seq: e.Previous.Seq}):
		return 0
	}
	// The deletions are concurrent. d has no timestamp, so its region had purged all earlier tombstones. Purging waits
	// for every region, so e also follows those earlier deletions. Thus e is either a later expiry or a client's
	// deletion, and wins.
	return -1
}

// tieBreakRank orders deletions with equal timestamps. A client's deletion ranks above those caused by a TTL.
func (d Deletion) tieBreakRank() int {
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

// Lifecycle holds the latest deletion of a record. The writes that had seen this deletion form the record's current
// generation (incarnation).
//
// The slice has several elements only if several regions expired the record independently; they are sorted by stamp and
// origin. The slice is empty if the record was never deleted, or if its tombstone was garbage-collected.
type Lifecycle []Deletion

// Stamp returns the stamp of the latest deletion, or 0 if there is none.
func (l Lifecycle) Stamp() Stamp {
	if len(l) == 0 {
		return 0
	}
	return l[0].Stamp
}

// Latest returns the deletion that took effect last, or the zero Deletion if there is none.
func (l Lifecycle) Latest() (latest Deletion) {
	for i, d := range l {
		if i == 0 || d.Start() > latest.Start() {
			latest = d
		}
	}
	return latest
}

// Start returns the timestamp at which the record's latest deletion took effect. Each later deletion of the record has
// a higher Start.
func (l Lifecycle) Start() Stamp { return l.Latest().Start() }

// Compare orders two lifecycles of one record by their latest deletions. It returns 0 if both hold the same deletion,
// or equivalent ones.
func (l Lifecycle) Compare(m Lifecycle) int {
	if len(l) == 0 || len(m) == 0 {
		return cmp.Compare(len(l), len(m))
	}
	return l[0].compare(m[0])
}

// Join returns the lifecycle with the later deletion. If the deletions are equivalent, it returns their union. It
// modifies neither operand.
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

// Admits reports whether the write survives the record's latest deletion, normally because the writing region had
// already applied that deletion. deps is the version vector that the writing region had applied.
func (l Lifecycle) Admits(write Meta, deps Vector) bool {
	return len(l) == 0 || l.Spares(write) || slices.ContainsFunc(l, func(d Deletion) bool { return d.SeenBy(write.Origin, deps) })
}

// Spares reports whether the write survives the record's latest deletion even without having seen it. That requires a
// later timestamp, and a writing region that had not yet synchronized with a peer (Origin.Unsynced).
//
// Such a region may have been restored from a backup older than the deletion. Regions that have already
// garbage-collected the tombstone cannot reject its write, so all regions must accept the write in order to converge.
func (l Lifecycle) Spares(write Meta) bool { return write.Origin.Unsynced() && write.Stamp > l.Stamp() }

// Saw reports whether write causally precedes any of the deletions in l.
func (l Lifecycle) Saw(write Meta) bool {
	return slices.ContainsFunc(l, func(d Deletion) bool { return d.Saw(write) })
}

// CoveredBy reports whether v covers the record's latest deletion. It returns true if there is no deletion.
func (l Lifecycle) CoveredBy(v Vector) bool {
	return len(l) == 0 || slices.ContainsFunc(l, func(d Deletion) bool { return v[d.Origin] >= d.Seq })
}
