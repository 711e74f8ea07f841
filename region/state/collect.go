package state

import (
	"maps"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// GCHorizon determines which tombstones may be garbage-collected.
type GCHorizon struct {
	// Stable covers the log entries that every region has applied. Their tombstones are no longer needed, because no
	// concurrent write can still arrive.
	Stable crdt.Vector
	// MinClock is the time on the slowest region's clock. Tombstones with a later timestamp are kept. New writes are
	// stamped above all purged tombstones, so purging those would push new timestamps into the future.
	MinClock crdt.Stamp
}

// CanCollect reports whether the tombstone m may be garbage-collected.
func (h GCHorizon) CanCollect(m crdt.Meta) bool {
	return h.Stable[m.Origin] >= m.Seq && m.Stamp <= h.MinClock
}

// KeepsTombstoneForLateWrites reports whether the tombstone of a record that has just expired must be kept a little longer. The
// tombstone is needed to recognize delayed client writes that were meant for the expired record.
func (h GCHorizon) KeepsTombstoneForLateWrites(d crdt.Deletion) bool {
	return d.Expiry != 0 && d.Expiry > crdt.StampAt(h.MinClock.Time().Add(-delayedWriteWindow))
}

// TombstoneMetaOf returns the log position and timestamp of a stored tombstone, for use with GCHorizon.CanCollect.
func TombstoneMetaOf(rowName string, r crdt.Register) crdt.Meta {
	if strings.HasPrefix(rowName, deletionRowPrefix) || strings.HasPrefix(rowName, expiryDeletionRowPrefix) {
		r.Stamp = parseDeletion(r).Start()
	}
	return r.Meta
}

// AddTombstoneGCReads adds the rows that Tx.CollectTombstones needs to the read set.
func (r *Rows) AddTombstoneGCReads(ref region.Ref) {
	r.AddLifecycleRead(ref)
	if ref.Class == region.Counter {
		addToReadSet(r.Counter, ref.Key)
	}
}

// CollectTombstones drops the parts of a record's deletion metadata that no region needs any more, according to h.
//
// It returns the highest timestamp that it dropped. The caller must stamp all later local writes above that value, or
// they could lose to a tombstone that a peer still stores.
func (c *Tx) CollectTombstones(ref region.Ref, h GCHorizon) (maxDroppedStamp crdt.Stamp) {
	lifecycle := c.Rows.lifecycle(ref)
	gone := func(m crdt.Meta) bool {
		if h.CanCollect(m) {
			maxDroppedStamp = max(maxDroppedStamp, m.Stamp)
		}
		return h.CanCollect(m)
	}
	maps.DeleteFunc(lifecycle.RevivableWrites, func(_ string, r crdt.Register) bool { return gone(r.Meta) })
	if _, shaded := lifecycle.RevivableWrites[expiryPseudoField]; lifecycle.Expiry.Null && !shaded && gone(lifecycle.Expiry.Meta) {
		lifecycle.Expiry = crdt.Register{}
	}
	if lifecycle.Expires() == "" && h.CanCollect(lifecycle.EmptiedBy) {
		lifecycle.EmptiedBy = crdt.Meta{}
	}
	shares := ref.Class == region.Counter && c.Rows.Counter[ref.Key].New.Collect(h.Stable)
	for _, deletions := range []*crdt.Lifecycle{&lifecycle.LastDeletion, &lifecycle.LastExpiryDeletion} {
		needed := shares || lifecycle.needsTombstone(ref.Class, deletions) || slices.ContainsFunc(*deletions, h.KeepsTombstoneForLateWrites)
		if !needed && !slices.ContainsFunc(*deletions, func(d crdt.Deletion) bool { d.Stamp = d.Start(); return !gone(d.Meta) }) {
			*deletions = nil
		}
	}
	return maxDroppedStamp
}

// needsTombstone reports whether a record's tombstone must be kept although every region has applied it. Two pending
// operations can need it:
//
//   - Purging the record's soft-deleted fields, to determine which of them conflicted with the deletion.
//   - Expiring the record, if its expiry time precedes the tombstone. The new deletion must be stamped above it.
func (l *Lifecycle) needsTombstone(class region.Class, deletions *crdt.Lifecycle) bool {
	if deletions != l.winningTombstones(class) {
		return false
	}
	return class == region.Prefs && len(l.SoftDeletedUpTo) > 0 || l.Expires() != "" && l.effectiveExpiryStamp() <= deletions.Start()
}

// CollectFieldTombstone drops the tombstone of a prefs field, and reports whether it did. It does nothing if the field
// has been rewritten, or if Lifecycle.RevivableWrites still holds a write to the field.
func (c *Tx) CollectFieldTombstone(field Member, tombstone crdt.Meta) bool {
	c.purgeSoftDeleted(region.Prefs, field)
	cell := c.Rows.Prefs[field]
	if _, shaded := c.Rows.lifecycle(region.Ref{Class: region.Prefs, Key: field.Key}).RevivableWrites[field.Name]; shaded || cell.New.Meta != tombstone {
		return false
	}
	c.RecordRemoval(region.Prefs, cell.New)
	cell.New = crdt.Register{}
	return true
}
