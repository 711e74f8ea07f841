package position

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// peerStores reports whether p has all entries of vec in its database.
func (v View) peerStores(p *peer, vec crdt.Vector) bool {
	for log, seq := range vec {
		has := p.stored[log]
		if v.local != nil && log == v.local.Origin {
			has = p.acknowledgedSeq
		}
		if has < seq {
			return false
		}
	}
	return true
}

// peersAckImmediately reports whether peers will acknowledge the entries in vec without being polled. Peers do so for
// every entry up to the latest one whose client waits for replication.
func (v View) peersAckImmediately(vec crdt.Vector) bool {
	if v.local == nil || len(vec) != 1 {
		return false
	}
	seq, own := vec[v.local.LastEntryNeedingAck.Origin]
	return own && seq <= v.local.LastEntryNeedingAck.Seq
}

// checksumCacheSize is how many checksums of this region's log are cached. At 2,000 commits a second they cover 4 s, which
// is longer than the interval between a peer's reports.
const checksumCacheSize = 8192

// checksumCache caches the checksums of the latest entries of this region's log, to validate peers' acknowledgements. A
// sequence number alone is not enough, because another copy of this region's database may have used it for a different
// entry (I14).
type checksumCache struct {
	log     crdt.Origin
	entries [checksumCacheSize]region.LogHead // a ring buffer, indexed by Seq modulo checksumCacheSize
}

func (r *checksumCache) add(log crdt.Origin, head region.LogHead) {
	if log != r.log {
		*r = checksumCache{log: log}
	}
	r.entries[head.Seq%checksumCacheSize] = head
}
