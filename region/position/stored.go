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

// reportedAtOnce reports whether peers acknowledge vec as soon as they store it. They do so if its last entry, or a
// later one, contains a write whose client waits for an acknowledgement.
func (v View) reportedAtOnce(vec crdt.Vector) bool {
	if v.local == nil || len(vec) != 1 {
		return false
	}
	seq, own := vec[v.local.Awaited.Origin]
	return own && seq <= v.local.Awaited.Seq
}

// recentLength is how many checksums of the own log are cached. At 200 commits a second they cover 40 s, which is
// longer than any request waits for an acknowledgement.
const recentLength = 8192

// recentEntries has the checksums of the last entries of the own log. A peer acknowledges an entry, not
// only its number: another copy of this region may have used the number for another entry (I14).
type recentEntries struct {
	log     crdt.Origin
	entries [recentLength]region.Head // a ring buffer, indexed by Seq modulo recentLength
}

func (r *recentEntries) add(log crdt.Origin, head region.Head) {
	if log != r.log {
		*r = recentEntries{log: log}
	}
	r.entries[head.Seq%recentLength] = head
}
