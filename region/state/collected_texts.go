package state

import (
	"hash/crc32"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// PurgedTextDeletions remembers the log positions of text deletions whose tombstones were garbage-collected, so that an edit
// based on a version from before such a deletion is still rejected. To bound its size it stores no keys, and hashes
// them into 65,536 shared vectors. A collision can reject an edit of an empty text that was never deleted; the client
// then reads the text again.
type PurgedTextDeletions struct {
	// EarlierDeletions is an upper bound on the log positions of the deletions whose tombstones were purged before
	// tracking began.
	EarlierDeletions   crdt.Vector
	deletionsByKeyHash map[uint16]crdt.Vector
}

func bucketOf(key string) uint16 { return uint16(crc32.ChecksumIEEE([]byte(key))) }

// Add remembers the deleted texts whose tombstones the given transaction has garbage-collected.
func (c *PurgedTextDeletions) Add(rows *Rows) {
	for key, cell := range rows.Lifecycles[region.Text] {
		if len(cell.Old.LastDeletion) == 0 || len(cell.New.LastDeletion) > 0 {
			continue
		}
		if c.deletionsByKeyHash == nil {
			c.deletionsByKeyHash = map[uint16]crdt.Vector{}
		}
		v := c.deletionsByKeyHash[bucketOf(key)].Clone()
		v.Join(crdt.Vector{cell.Old.LastDeletion[0].Origin: cell.Old.LastDeletion[0].Seq})
		c.deletionsByKeyHash[bucketOf(key)] = v
	}
}

// MayPredateDeletion reports whether the given version of a text may be older than a deletion whose tombstone was
// garbage-collected. The receiver may be nil.
func (c *PurgedTextDeletions) MayPredateDeletion(seen crdt.Vector, key string) bool {
	return c != nil && !(seen.Covers(c.EarlierDeletions) && seen.Covers(c.deletionsByKeyHash[bucketOf(key)]))
}
