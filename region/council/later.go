package council

import "github.com/pangea-db/pangea/region"

// laterTerm is the term of a stored decision that was later than the term of its home's leader.
type laterTerm struct {
	home string
	term uint64
}

// Overtaken reports that a handle's last decision is of a later term. Usually another leader has taken over. But if all votes
// were lost, terms have begun again below those in the data, and only a new assignment lets anybody decide about the handle (I10).
func (s *Seat) Overtaken(term uint64) {
	s.council.later.Store(&laterTerm{s.home, term})
	s.council.rouse()
}

// termAbove returns the term that Overtaken has reported, if the leader of that home in a has an earlier one, and otherwise 0.
func (c *Council) termAbove(a *region.Assignment) uint64 {
	if later := c.later.Load(); later != nil {
		if leader, ok := a.Leaders[later.home]; ok && leader.Term < later.term {
			return later.term
		}
	}
	return 0
}
