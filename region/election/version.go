package election

import "github.com/pangea-db/pangea/region"

// ReportLaterTerm records that a stored handle has a higher term than this leader, so that the next election exceeds
// that term. This matters when all votes were lost and term numbers have restarted. The handle would otherwise refuse
// every write as stale (I10).
func (s *LeaseGuard) ReportLaterTerm(term uint64) {
	c := s.election
	c.updateAndNotify(func() { c.highestTermSeenByHome[s.homeRegion] = max(c.highestTermSeenByHome[s.homeRegion], term) })
	c.triggerStep()
}

// sawLaterTerm reports whether this leader has found a stored handle with a higher term than its own.
func (c *Election) sawLaterTerm(home string, leader region.Leader) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.highestTermSeenByHome[home] > leader.Term
}

// nextAssignmentVersion returns the version for the next leader assignment. The version becomes the new leaders' term,
// so it exceeds both the current version and every known term. The current assignment may be nil.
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
	include(c.highestTermSeenByHome)
	return last + 1
}
