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

// checksumCacheSize is how many checksums of this region's log are cached. It must cover a peer's lag, and lasts for
// 16 s at 2,000 commits a second.
const checksumCacheSize = 1 << 15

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
