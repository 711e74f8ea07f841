package position

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Claim is what a peer reports about this region's own logs (I14).
type Claim struct {
	Peer    string
	Epoch   uint32          // the last one of this region that the peer knows of
	Stored  uint64          // entries of the current log
	Seen    uint64          // the last entry of it that something stored there depends on
	Sum     region.Checksum // of the log up to Stored
	Said    bool            // Sum is known
	Answers bool            // the peer has answered this process
	Older   bool            // the log may be older than this database, which is empty
}

// Claims lists the claims of all peers that were heard, and what stored entries of others show. all: no
// region can know more, since every peer has answered, completely and with the same topology.yaml. settled:
// nothing is gained by waiting for more answers.
func (v View) Claims() (claims []Claim, all, settled bool) {
	if v.local == nil {
		return nil, false, false
	}
	all = true
	for _, p := range v.peers {
		c := v.claim(p)
		if !p.lastSeen.IsZero() {
			claims = append(claims, c)
		}
		all = all && c.Answers && v.agrees(p) && !p.report.Salvaging && (c.Said || c.Stored == 0)
	}
	if rests := v.local.Rests; lastEpoch(v.self, rests) > 0 {
		claims = append(claims, Claim{Peer: v.self, Epoch: lastEpoch(v.self, rests), Seen: rests[v.local.Origin]})
	}
	return claims, all, v.heardEnough()
}

// precedes reports whether a peer heard of the region's log when this database, which is empty, may not have existed.
// A client may have seen an entry that was lost with the former one: the first write must not take its name.
func (v View) precedes(p *peer) bool {
	return v.local.Doubt == region.Empty && v.local.Head.Seq == 0 && p.report.Echoes[v.self].Former >= v.local.Origin.Epoch
}

func (v View) claim(p *peer) Claim {
	own := v.local.Origin
	c := Claim{
		Peer: p.name, Epoch: max(lastEpoch(v.self, p.report.Stored), lastEpoch(v.self, p.report.Rests), p.report.Echoes[v.self].Epoch),
		Stored: p.report.Stored[own], Seen: p.report.Rests[own], Answers: v.answers(p), Older: v.precedes(p),
	}
	c.Sum, c.Said = p.report.Sums[own]
	return c
}

// formerLogs is the part of vec about logs of this region to which it can no longer append: earlier ones,
// and the present one if vec has more of it than the database.
func (v View) formerLogs(vec crdt.Vector) crdt.Vector {
	out := crdt.Vector{}
	for log, seq := range vec {
		if log.Region == v.self && (log != v.local.Origin || seq > v.local.Head.Seq) {
			out[log] = seq
		}
	}
	return out
}

// empty reports whether the database has nothing but, at most, what this process, or one
// that had heard of no peer, has written itself.
func (v View) empty() bool {
	if v.local.Head.Seq > 0 && !v.local.Proven {
		return false // perhaps an older copy
	}
	for log, seq := range v.local.Stored {
		if log != v.local.Origin && seq > 0 {
			return false
		}
	}
	return true
}

// salvage is how much of the former logs in the region's own stream its database has.
type salvage struct {
	before crdt.Origin // the log that follows them
	whole  bool
}

// salvaging reports whether the region's own stream may have entries that no database has.
func (v View) salvaging() bool {
	return v.local.Doubt == region.Older && v.salvage != salvage{v.local.Origin, true}
}

// HasOwnDecisions reports whether the region knows all its decisions about handles (I10).
func (v View) HasOwnDecisions() bool {
	return v.local != nil && !v.local.Unexamined && !v.local.Contradicted && (v.local.Proven && v.local.Doubt == region.NoDoubt || v.HasOwnWrites())
}

// HasOwnWrites reports whether all that the region's own stream or a peer stores of its former logs is
// applied. If the database is new or an older copy, every registered peer must have answered. After any
// other restart one answer is enough: only a restored copy of the whole machine gives no sign of itself.
func (v View) HasOwnWrites() bool {
	if v.local == nil || v.salvaging() || !v.local.Applied.Covers(v.formerLogs(v.local.Stored)) {
		return false
	}
	some, all := false, true
	for _, p := range v.peers {
		switch {
		case !p.registered && !v.reachable(p):
		case !v.local.Applied.Covers(v.formerLogs(p.report.Stored)):
			return false
		case v.answers(p):
			some = true
		case p.registered:
			all = false
		}
	}
	return all || some && v.local.Doubt <= region.Unheard && !v.empty()
}
