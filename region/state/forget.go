package state

import (
	"maps"
	"slices"
	"strings"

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

// AwaitsLateWrites reports whether d must stay because it names an expiry that a delayed write may still carry.
func (h Horizon) AwaitsLateWrites(d crdt.Deletion) bool {
	return d.Expiry != 0 && d.Expiry > crdt.StampAt(h.Past.Time().Add(-maxDelay))
}

// TombstoneOf returns a part of a Life as Horizon.Covers takes it. A deletion has the stamp from which its generation counts.
func TombstoneOf(part string, r crdt.Register) crdt.Meta {
	if strings.HasPrefix(part, deletedPart) || strings.HasPrefix(part, expiredPart) {
		r.Stamp = parseDeletion(r).Start()
	}
	return r.Meta
}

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
	if life.Expires() == "" && h.Covers(life.Emptied) {
		life.Emptied = crdt.Meta{}
	}
	shares := ref.Class == region.Counter && c.Rows.Counter[ref.Key].Now.Collect(h.Stable)
	for _, deletions := range []*crdt.Life{&life.Begun, &life.Expired} {
		needed := shares || life.needsTombstone(ref.Class, deletions) || slices.ContainsFunc(*deletions, h.AwaitsLateWrites)
		if !needed && !slices.ContainsFunc(*deletions, func(d crdt.Deletion) bool { d.Stamp = d.Start(); return !gone(d.Meta) }) {
			*deletions = nil
		}
	}
	return floor
}

// needsTombstone reports whether deletions that are stable must stay. Hidden fields need them for their verdicts. And the next
// generation must start after this one, which the expiry alone does not ensure if its writer had not seen all of them.
func (l *Life) needsTombstone(class region.Class, deletions *crdt.Life) bool {
	if deletions != l.generation(class) {
		return false
	}
	return class == region.Prefs && len(l.Cleared) > 0 || l.Expires() != "" && l.nextStart() <= deletions.Start()
}

// ForgetField drops the tombstone of a field, unless the field was written since or has a shadow. It reports whether it did.
func (c *Cycle) ForgetField(field Member, tombstone crdt.Meta) bool {
	c.purge(region.Prefs, field)
	cell := c.Rows.Prefs[field]
	if _, shaded := c.Rows.life(region.Ref{Class: region.Prefs, Key: field.Key}).Shadows[field.Name]; shaded || cell.Now.Meta != tombstone {
		return false
	}
	c.Collect(region.Prefs, cell.Now)
	cell.Now = crdt.Register{}
	return true
}
