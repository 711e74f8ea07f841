package position

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// stores reports whether a peer has vec in its database.
func (v View) stores(p *peer, vec crdt.Vector) bool {
	for log, seq := range vec {
		has := p.stored[log]
		if v.local != nil && log == v.local.Origin {
			has = p.confirmed
		}
		if has < seq {
			return false
		}
	}
	return true
}

// reportedAtOnce reports whether peers report vec as soon as they store it. They do so if somebody waited for its last entry, or for a
// later one, when that was written.
func (v View) reportedAtOnce(vec crdt.Vector) bool {
	if v.local == nil || len(vec) != 1 {
		return false
	}
	seq, own := vec[v.local.Awaited.Origin]
	return own && seq <= v.local.Awaited.Seq
}

// recentLength is how many entries of the own log are remembered: at 200 commits a second those of
// the last 40 s. Nobody waits that long for an acknowledgement.
const recentLength = 8192

// recentEntries has the checksums of the last entries of the own log. A peer acknowledges an entry, not
// only its number: another copy of this region may have used the number for another entry (I14).
type recentEntries struct {
	log     crdt.Origin
	entries [recentLength]region.Head // by Seq, modulo
}

func (r *recentEntries) add(log crdt.Origin, head region.Head) {
	if log != r.log {
		*r = recentEntries{log: log}
	}
	r.entries[head.Seq%recentLength] = head
}
