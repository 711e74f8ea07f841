package election

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
)

// follow returns the vote after what the regions have promised, proposed and accepted. Whoever has heard of a
// ballot may join it, from whomever it heard.
func (c *Election) follow(v *view) region.Vote {
	next := v.vote
	for _, p := range c.proposals(v) {
		if p.Ballot.Compare(next.Accepted) > 0 && p.Ballot.Compare(next.Promised) >= 0 && c.accepts(v, next.Assignment, p.Assignment) {
			next = region.Vote{Promised: p.Ballot, Accepted: p.Ballot, Assignment: p.Assignment}
		}
	}
	for _, p := range v.Peers {
		if p.Vote != nil && p.Vote.Promised.Compare(next.Promised) > 0 {
			next.Promised = p.Vote.Promised
			c.yield()
		}
	}
	return next
}

// proposals are all that were heard of, the latest first.
func (c *Election) proposals(v *view) (all []region.Proposal) {
	if c.proposal != nil {
		all = append(all, *c.proposal)
	}
	for _, p := range v.Peers {
		if p.Proposes != nil {
			all = append(all, *p.Proposes)
		}
		if p.Vote != nil && p.Vote.Assignment != nil {
			all = append(all, region.Proposal{Ballot: p.Vote.Accepted, Assignment: p.Vote.Assignment})
		}
	}
	slices.SortFunc(all, func(a, b region.Proposal) int { return b.Ballot.Compare(a.Ballot) })
	return all
}

// accepts reports whether all leaders whose terms end with the next assignment decide no more. Those of this
// region resign for it.
func (c *Election) accepts(v *view, a, next *region.Assignment) bool {
	all := true
	for home, is := range leaders(a) {
		switch {
		case next.Leader(home) == is:
		case is.Region == v.self:
			all = c.resign(home, is) && all
		default:
			all = all && v.over(home, is, later(c.started, c.listed[is.Region]))
		}
	}
	return all
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func leaders(a *region.Assignment) map[string]region.Leader {
	if a == nil {
		return nil
	}
	return a.Leaders
}

// propose returns the vote after this region's own ballot, if it wants another assignment. First it asks for
// promises. With enough of them it knows the latest assignment that may be valid, and proposes the next one.
func (c *Election) propose(v *view, next region.Vote) region.Vote {
	switch {
	case c.ballot == region.Ballot{}:
		if time.Now().After(c.retryAt) && c.wants(v, next) {
			c.ballot = region.Ballot{N: next.Promised.N + 1, By: v.process}
			if v.recovers(next.Assignment) {
				c.ballot.N += generation
			}
			next.Promised = c.ballot
		}
		return next
	case next.Promised != c.ballot || next.Accepted == c.ballot: // somebody else's turn, or done
		c.backOff()
		return next
	case c.proposal != nil:
		if c.wish(v, next) == nil { // a leader that was not heard is back
			c.backOff()
		}
		return next
	}
	promised := v.backing(func(o *region.Vote) bool { return o.Promised == c.ballot })
	latest := next
	for name := range promised {
		if o := v.Peers[name].Vote; o != nil && o.Accepted.Compare(latest.Accepted) > 0 {
			latest = *o
		}
	}
	if !v.enough(latest.Assignment, promised) {
		return next
	}
	wanted := c.wish(v, latest)
	if wanted == nil {
		wanted = latest.Assignment // some may have accepted it, and others not
	}
	if wanted == nil {
		c.backOff()
		return next
	}
	c.proposal = &region.Proposal{Ballot: c.ballot, Assignment: wanted}
	c.rouse()
	return next
}

// generation is how far ballots and terms skip when regions are lost for good: past all that these may use, if they
// are alive after all.
const generation = 1 << 20

// recovers reports whether a person has said that members of an assignment are lost for good.
func (v *view) recovers(a *region.Assignment) bool {
	return a != nil && v.World.Generation > a.Generation
}

// enough reports whether some regions suffice to replace an assignment. All are needed as long as any may decide by
// its topology.yaml, and when others are lost for good, but for those that this file no longer has.
func (v *view) enough(a *region.Assignment, some set) bool {
	if !a.Leads() || v.recovers(a) {
		a = &region.Assignment{Members: v.World.Voters(), Founding: true}
	}
	return a.Enough(func(name string) bool { return some[name] || a.Founding && !slices.Contains(v.World.Voters(), name) })
}
