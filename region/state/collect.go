package state

import (
	"maps"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Horizon determines which tombstones may be garbage-collected.
type Horizon struct {
	// Stable covers the entries that every region has applied. No write concurrent with them can still arrive, so their
	// tombstones have nothing left to suppress.
	Stable crdt.Vector
	// MinClock is a stamp that every region's clock has passed. Collecting a tombstone raises the lower bound of this
	// region's new stamps, and a single clock that runs ahead must not move that bound into the future.
	MinClock crdt.Stamp
}

// Covers reports whether the tombstone m may be garbage-collected.
func (h Horizon) Covers(m crdt.Meta) bool {
	return h.Stable[m.Origin] >= m.Seq && m.Stamp <= h.MinClock
}

// AwaitsLateWrites reports whether the tombstone d must be kept because a delayed write may still arrive with the
// expiry that d records.
func (h Horizon) AwaitsLateWrites(d crdt.Deletion) bool {
	return d.Expiry != 0 && d.Expiry > crdt.StampAt(h.MinClock.Time().Add(-delayedWriteWindow))
}

// TombstoneOf converts the stored Lifecycle row named part into the argument for Horizon.Covers. For a deletion, the
// stamp is the start of the generation that follows it.
func TombstoneOf(part string, r crdt.Register) crdt.Meta {
	if strings.HasPrefix(part, deletedPart) || strings.HasPrefix(part, expiredPart) {
		r.Stamp = parseDeletion(r).Start()
	}
	return r.Meta
}

// AddCollectionReads adds the rows that Tx.CollectTombstones needs to the read set.
func (r *Rows) AddCollectionReads(ref region.Ref) {
	r.AddLifecycleRead(ref)
	if ref.Class == region.Counter {
		addToReadSet(r.Counter, ref.Key)
	}
}

// CollectTombstones drops the tombstones of a record that h covers: its deletion, fully deleted counter shares,
// shadows, and a removed expiry. It returns their highest stamp. Peers may keep these tombstones for longer, so the
// caller must raise the region's stamp floor to that value, or a new local write could lose to a tombstone at a peer.
func (c *Tx) CollectTombstones(ref region.Ref, h Horizon) (floor crdt.Stamp) {
	lifecycle := c.Rows.lifecycle(ref)
	gone := func(m crdt.Meta) bool {
		if h.Covers(m) {
			floor = max(floor, m.Stamp)
		}
		return h.Covers(m)
	}
	maps.DeleteFunc(lifecycle.Shadows, func(_ string, r crdt.Register) bool { return gone(r.Meta) })
	if _, shaded := lifecycle.Shadows[expiryField]; lifecycle.Expiry.Null && !shaded && gone(lifecycle.Expiry.Meta) {
		lifecycle.Expiry = crdt.Register{}
	}
	if lifecycle.Expires() == "" && h.Covers(lifecycle.Emptied) {
		lifecycle.Emptied = crdt.Meta{}
	}
	shares := ref.Class == region.Counter && c.Rows.Counter[ref.Key].New.Collect(h.Stable)
	for _, deletions := range []*crdt.Lifecycle{&lifecycle.LastDeletion, &lifecycle.LastExpiryDeletion} {
		needed := shares || lifecycle.needsTombstone(ref.Class, deletions) || slices.ContainsFunc(*deletions, h.AwaitsLateWrites)
		if !needed && !slices.ContainsFunc(*deletions, func(d crdt.Deletion) bool { d.Stamp = d.Start(); return !gone(d.Meta) }) {
			*deletions = nil
		}
	}
	return floor
}

// needsTombstone reports whether deletions must be kept although they are stable. There are two reasons. Hidden prefs
// fields need the deletion to determine their ledger verdicts. And the next generation must start after the current
// one, which the expiry alone does not ensure if it was set without knowledge of all the deletions.
func (l *Lifecycle) needsTombstone(class region.Class, deletions *crdt.Lifecycle) bool {
	if deletions != l.generation(class) {
		return false
	}
	return class == region.Prefs && len(l.HiddenUpTo) > 0 || l.Expires() != "" && l.nextGenerationStart() <= deletions.Start()
}

// CollectFieldTombstone drops the tombstone of a prefs field, and reports whether it did. It does nothing if the field
// has been rewritten or has a shadow.
func (c *Tx) CollectFieldTombstone(field Member, tombstone crdt.Meta) bool {
	c.purgeHidden(region.Prefs, field)
	cell := c.Rows.Prefs[field]
	if _, shaded := c.Rows.lifecycle(region.Ref{Class: region.Prefs, Key: field.Key}).Shadows[field.Name]; shaded || cell.New.Meta != tombstone {
		return false
	}
	c.RecordRemoval(region.Prefs, cell.New)
	cell.New = crdt.Register{}
	return true
}
