package state

import (
	"maps"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Horizon says which tombstones may be forgotten.
type Horizon struct {
	Stable crdt.Vector // every region has applied this, and nothing concurrent can come
	Past   crdt.Stamp  // every region's clock has passed this: one wrong clock must not raise the floor
}

// Covers reports whether a tombstone may be forgotten.
func (h Horizon) Covers(m crdt.Meta) bool { return h.Stable[m.Origin] >= m.Seq && m.Stamp <= h.Past }

// WantForget adds the rows that Forget needs.
func (r *Rows) WantForget(ref region.Ref) {
	r.WantLife(ref)
	if ref.Class == region.Counter {
		want(r.Counter, ref.Key)
	}
}

// Forget drops the tombstones of a record that are within the horizon: its deletion, with the shares that this took, shadows, and an
// expiry that was taken back. Peers may keep them for longer, so it returns their highest stamp, to which the floor must rise.
func (c *Cycle) Forget(ref region.Ref, h Horizon) (floor crdt.Stamp) {
	life := c.Rows.life(ref)
	gone := func(m crdt.Meta) bool {
		if h.Covers(m) {
			floor = max(floor, m.Stamp)
		}
		return h.Covers(m)
	}
	maps.DeleteFunc(life.Shadows, func(_ string, r crdt.Register) bool { return gone(r.Meta) })
	if _, shaded := life.Shadows[expiryField]; life.Expiry.Null && !shaded && gone(life.Expiry.Meta) {
		life.Expiry = crdt.Register{}
	}
	shares := ref.Class == region.Counter && c.Rows.Counter[ref.Key].Now.Collect(h.Stable)
	if !shares && !slices.ContainsFunc(life.Begun, func(d crdt.Deletion) bool { return !gone(d.Meta) }) {
		life.Begun = nil
	}
	return floor
}

// ForgetField drops the tombstone of a field, unless the field was written since or has a shadow. It reports whether it did.
func (c *Cycle) ForgetField(field Member, tombstone crdt.Meta) bool {
	cell := c.Rows.Prefs[field]
	if _, shaded := c.Rows.life(region.Ref{Class: region.Prefs, Key: field.Key}).Shadows[field.Name]; shaded || cell.Now.Meta != tombstone {
		return false
	}
	c.Collect(region.Prefs, cell.Now)
	cell.Now = crdt.Register{}
	return true
}

// Purge drops the deleted adds of a tag.
func (c *Cycle) Purge(tag Member) {
	if life := c.Rows.life(region.Ref{Class: region.Tags, Key: tag.Key}); len(life.Cleared) > 0 {
		c.dropAdds(c.Rows.Tags[tag], life.Hides)
	}
}

// Purged records that a set has no rows of the adds that cleared covers.
func (c *Cycle) Purged(key string, cleared crdt.Vector) {
	maps.DeleteFunc(c.Rows.life(region.Ref{Class: region.Tags, Key: key}).Cleared, func(log crdt.Origin, seq uint64) bool { return cleared[log] >= seq })
}
