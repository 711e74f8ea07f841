package state

import (
	"hash/crc32"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// PurgedTextDeletions remembers when texts were deleted, after their tombstones are gone. It is used to reject edits
// that are based on a deleted text. Keys are hashed into 65,536 buckets to bound memory. A collision can wrongly reject
// an edit of an empty text; the client then reads the text again.
type PurgedTextDeletions struct {
	// EarlierDeletions is a version vector that covers all deletions purged before this structure was created.
	EarlierDeletions   crdt.Vector
	deletionsByKeyHash map[uint16]crdt.Vector
}

func keyHashBucket(key string) uint16 { return uint16(crc32.ChecksumIEEE([]byte(key))) }

// Add remembers the deleted texts whose tombstones the given transaction has garbage-collected.
func (c *PurgedTextDeletions) Add(rows *Rows) {
	for key, cell := range rows.Lifecycles[region.Text] {
		if len(cell.Old.LastDeletion) == 0 || len(cell.New.LastDeletion) > 0 {
			continue
		}
		if c.deletionsByKeyHash == nil {
			c.deletionsByKeyHash = map[uint16]crdt.Vector{}
		}
		v := c.deletionsByKeyHash[keyHashBucket(key)].Clone()
		v.Join(crdt.Vector{cell.Old.LastDeletion[0].Origin: cell.Old.LastDeletion[0].Seq})
		c.deletionsByKeyHash[keyHashBucket(key)] = v
	}
}

// MayPredateDeletion reports whether the given version of a text may be older than a deletion whose tombstone was
// garbage-collected. The receiver may be nil.
func (c *PurgedTextDeletions) MayPredateDeletion(baseVersion crdt.Vector, key string) bool {
	return c != nil && !(baseVersion.Covers(c.EarlierDeletions) && baseVersion.Covers(c.deletionsByKeyHash[keyHashBucket(key)]))
}
