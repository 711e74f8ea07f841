package router

import "github.com/pangea-db/pangea/crdt"

// clientSeenVectors holds, by region name, the highest version vector that each region has returned to clients. It keeps
// reads monotonic when clients are switched between two live regions (I13). Requests to the new region carry the old
// region's vector as a minimum, until a response shows that the new region has caught up.
type clientSeenVectors map[string]crdt.Vector

// requiredFor returns the minimum version vector for requests to region: everything that clients have read from other
// regions. It returns nil if there is no such minimum.
func (s clientSeenVectors) requiredFor(region string) crdt.Vector {
	var v crdt.Vector
	for other, w := range s {
		if other == region || len(w) == 0 {
			continue
		}
		if v == nil {
			v = w.Clone()
		} else {
			v.Join(w)
		}
	}
	return v
}

// record notes that region has returned the version vector v to a client. It drops other regions' vectors once this
// region has caught up with them.
func (s clientSeenVectors) record(region string, v crdt.Vector) {
	if s[region] == nil {
		s[region] = v.Clone()
	} else {
		s[region].Join(v)
	}
	for other, w := range s {
		if other != region && s[region].Covers(w) {
			delete(s, other)
		}
	}
}

// discard drops the version vector of a failed region. Reads must not wait for writes that may never be replicated.
func (s clientSeenVectors) discard(region string) { delete(s, region) }
