package election

import "github.com/pangea-db/pangea/region"

// ReportLaterTerm records that a handle's last decision has a higher term than this leader's. Usually another leader
// has taken over. But if all votes were lost while the data survived, term numbers have restarted below those in the
// data, and the home needs a higher term before its handles can change again (I10).
func (s *LeaseGuard) ReportLaterTerm(term uint64) {
	c := s.election
	c.update(func() { c.observedTerms[s.home] = max(c.observedTerms[s.home], term) })
	c.triggerStep()
}

// sawLaterTerm reports whether a handle of home was found with a decision from a term higher than leader.Term.
func (c *Election) sawLaterTerm(home string, leader region.Leader) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.observedTerms[home] > leader.Term
}

// nextVersion returns a version higher than that of a, which may be nil, and than every term known to have been used.
// The version becomes the term of new leaders, so it must exceed both. A used term can exceed a.Version only after all
// votes were lost.
func (c *Election) nextVersion(v *view, a *region.Assignment) uint64 {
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
	include(c.endedTerms)
	include(c.observedTerms)
	return last + 1
}
