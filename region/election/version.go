package election

import "github.com/pangea-db/pangea/region"

// ReportLaterTerm records that a handle was last written in a higher term than this leader's, so that the next election
// picks a term above it.
//
// Usually another leader has simply taken over. But if all stored votes were lost while the data survived, term numbers
// have restarted too low, and the handle cannot change until they are raised (I10).
func (s *LeaseGuard) ReportLaterTerm(term uint64) {
	c := s.election
	c.updateAndNotify(func() { c.observedTerms[s.homeRegion] = max(c.observedTerms[s.homeRegion], term) })
	c.triggerStep()
}

// sawLaterTerm reports whether one of the handles of the region home was found to be written in a term higher than
// leader.Term.
func (c *Election) sawLaterTerm(home string, leader region.Leader) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.observedTerms[home] > leader.Term
}

// nextAssignmentVersion returns the version number for the next leader assignment. It is higher than the version of the current
// assignment a, which may be nil. It is also higher than every term known to have been used, because it becomes the
// term of new leaders. That matters only after all stored votes were lost.
func (c *Election) nextAssignmentVersion(v *view, a *region.Assignment) uint64 {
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
		include(p.ResignedTerms)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	include(c.endedTerms)
	include(c.observedTerms)
	return last + 1
}
