package state

import (
	"hash/crc32"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// CollectedTexts remembers where the deletions of texts were whose tombstones are collected, so that an edit of a version from before
// such a deletion is still refused. It stores no keys, and its size is bounded: texts share 65,536 vectors by a hash of their key. It
// may therefore refuse an edit of an empty text that was never deleted, after which the client reads the text again.
type CollectedTexts struct {
	// Unknown covers the deletions that may have been collected before this value was made.
	Unknown crdt.Vector
	buckets map[uint16]crdt.Vector
}

func bucketOf(key string) uint16 { return uint16(crc32.ChecksumIEEE([]byte(key))) }

// Add records the tombstones of texts that a cycle has collected.
func (c *CollectedTexts) Add(rows *Rows) {
	for key, cell := range rows.Lives[region.Text] {
		if len(cell.Was.Begun) == 0 || len(cell.Now.Begun) > 0 {
			continue
		}
		if c.buckets == nil {
			c.buckets = map[uint16]crdt.Vector{}
		}
		v := c.buckets[bucketOf(key)].Clone()
		v.Join(crdt.Vector{cell.Was.Begun[0].Origin: cell.Was.Begun[0].Seq})
		c.buckets[bucketOf(key)] = v
	}
}

// MayLack reports whether a version of a text may lack a deletion whose tombstone is collected. c may be nil.
func (c *CollectedTexts) MayLack(seen crdt.Vector, key string) bool {
	return c != nil && !(seen.Covers(c.Unknown) && seen.Covers(c.buckets[bucketOf(key)]))
}
