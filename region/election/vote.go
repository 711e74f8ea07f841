package election

import (
	"cmp"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
)

// stepAcceptor returns this region's next vote as a Paxos acceptor. It accepts the highest proposal that is not below
// its promise and violates no lease, and then promises the highest ballot that any peer has promised. Ballots are taken
// from any report, not only from the proposer's, so they spread around a broken link.
func (c *Election) stepAcceptor(v *view) region.Vote {
	next := v.vote
	for _, p := range c.knownProposals(v) {
		if p.Ballot.Compare(next.Accepted) > 0 && p.Ballot.Compare(next.Promised) >= 0 && c.tryEndTermsOfReplacedLeaders(v, next.Assignment, p.Assignment) {
			next = region.Vote{Promised: p.Ballot, Accepted: p.Ballot, Assignment: p.Assignment}
		}
	}
	for _, p := range v.Peers {
		if p.Vote != nil && p.Vote.Promised.Compare(next.Promised) > 0 {
			next.Promised = p.Vote.Promised
			c.delayNextBallot()
		}
	}
	return next
}

// knownProposals returns this region's proposal and all that peers have proposed or accepted, highest ballot first.
func (c *Election) knownProposals(v *view) (all []region.Proposal) {
	if c.proposal != nil {
		all = append(all, *c.proposal)
	}
	for _, p := range v.Peers {
		if p.Proposal != nil {
			all = append(all, *p.Proposal)
		}
		if p.Vote != nil && p.Vote.Assignment != nil {
			all = append(all, region.Proposal{Ballot: p.Vote.Accepted, Assignment: p.Vote.Assignment})
		}
	}
	slices.SortFunc(all, func(a, b region.Proposal) int { return b.Ballot.Compare(a.Ballot) })
	return all
}

// tryEndTermsOfReplacedLeaders reports whether all leaders that the next assignment replaces have lost their leases.
// Only then may this region accept that assignment. If this region is one of those leaders, it begins to resign.
func (c *Election) tryEndTermsOfReplacedLeaders(v *view, a, next *region.Assignment) bool {
	all := true
	for home, leader := range leadersOf(a) {
		switch {
		case next.Leader(home) == leader:
		case leader.Region == v.self:
			all = c.resign(home, leader) && all
		default:
			all = all && v.mayReplaceLeader(home, leader, cmp.Or(c.lastInTopologyAt[leader.Region], c.startedAt))
		}
	}
	return all
}

func leadersOf(a *region.Assignment) map[string]region.Leader {
	if a == nil {
		return nil
	}
	return a.LeadersByHome
}

// stepProposer advances this region's ballot as a Paxos proposer, and returns the updated vote. In phase 1 it promises
// a new ballot itself, which peers treat as a prepare request. Phase 2 begins when a quorum has promised. The proposal
// must be derived from the assignment with the highest accepted ballot in that quorum, because that assignment may
// already be chosen.
func (c *Election) stepProposer(v *view, next region.Vote) region.Vote {
	switch {
	case c.ballot == region.Ballot{}:
		if time.Now().After(c.nextBallotAt) && c.shouldPropose(v, next) {
			c.ballot = region.Ballot{N: next.Promised.N + 1, Proposer: v.processID}
			if v.topologyGenerationRaised(next.Assignment) {
				c.ballot.N += forcedRemovalBallotJump
			}
			next.Promised = c.ballot
		}
		return next
	case next.Promised != c.ballot || next.Accepted == c.ballot: // a higher ballot has preempted this one, or this region has accepted its own proposal
		c.abandonBallot()
		return next
	case c.proposal != nil:
		if c.desiredAssignment(v, next) == nil { // no change is needed any more, for example because the leader is back
			c.abandonBallot()
		}
		return next
	}
	promised := v.votersMatching(func(o *region.Vote) bool { return o.Promised == c.ballot })
	latest := next
	for name := range promised {
		if o := v.Peers[name].Vote; o != nil && o.Accepted.Compare(latest.Accepted) > 0 {
			latest = *o
		}
	}
	if !v.isQuorum(latest.Assignment, promised) {
		return next
	}
	// If no change is desired, propose the latest assignment again, because only some voters may have accepted it.
	wanted := cmp.Or(c.desiredAssignment(v, latest), latest.Assignment)
	if wanted == nil {
		c.abandonBallot()
		return next
	}
	c.proposal = &region.Proposal{Ballot: c.ballot, Assignment: wanted}
	c.triggerStep()
	return next
}

// forcedRemovalBallotJump is added to ballot and term numbers when regions are force-removed. If those regions are in fact still
// running, the numbers that they use remain lower.
const forcedRemovalBallotJump = 1 << 20

// topologyGenerationRaised reports whether an operator has raised the generation number in topology.yaml since the assignment a
// was made. That is how an operator declares members permanently lost and forces their removal.
func (v *view) topologyGenerationRaised(a *region.Assignment) bool {
	return a != nil && v.World.Generation > a.TopologyGeneration
}

// isQuorum reports whether voters form a quorum for choosing or replacing the assignment a. Normally that is a
// majority.
//
// The first election needs every voter listed in topology.yaml, because a region that is left out would keep granting
// handles as their fixed owner. The first election after a forced removal of regions needs them all too.
func (v *view) isQuorum(a *region.Assignment, voters regionSet) bool {
	if !a.HasLeaders() || v.topologyGenerationRaised(a) {
		a = &region.Assignment{Members: v.World.Voters(), NeedsUnanimity: true}
	}
	return a.HasEnoughAcceptances(func(name string) bool {
		return voters[name] || a.NeedsUnanimity && !slices.Contains(v.World.Voters(), name)
	})
}
