package election

import "github.com/pangea-db/pangea/region"

// Overtaken reports that a handle's last decision is of a later term. Usually another leader has taken over. But if all votes
// were lost, terms have begun again below those in the data, and the home needs a new term before anybody can decide (I10).
func (s *Seat) Overtaken(term uint64) {
	c := s.election
	c.update(func() { c.met[s.home] = max(c.met[s.home], term) })
	c.rouse()
}

// overtaken reports whether a handle of the home has a decision of a later term than its leader's.
func (c *Election) overtaken(home string, is region.Leader) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.met[home] > is.Term
}

// versionAfter returns a version above that of a, which may be nil, and above each term that is known to have been used.
// These differ only after all votes were lost.
func (c *Election) versionAfter(v *view, a *region.Assignment) uint64 {
	var last uint64
	if a != nil {
		last = a.Version
	}
	include := func(terms map[string]uint64) {
		for _, term := range terms {
			last = max(last, term)
		}
	}
	for _, p := range v.Peers {
		include(p.Resigned)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	include(c.ended)
	include(c.met)
	return last + 1
}
