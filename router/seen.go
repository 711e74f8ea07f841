package router

import "github.com/pangea-db/pangea/crdt"

// seenVectors holds, by region name, the highest X-Version-Vector that each region has returned to clients. It keeps
// reads monotonic when clients move between two live regions (I13): requests to one region require the vectors seen
// from the others, until that region's own responses cover them. A late response from the old region renews the
// requirement.
type seenVectors map[string]crdt.Vector

// requiredFor returns the version vector that a response from region must cover, or nil if there is no requirement.
func (s seenVectors) requiredFor(region string) crdt.Vector {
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

// record notes that region responded with v, and drops the vectors of other regions that are now covered.
func (s seenVectors) record(region string, v crdt.Vector) {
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

// discard drops the vector of a lost region, whose last entries may never reach the other regions.
func (s seenVectors) discard(region string) { delete(s, region) }
