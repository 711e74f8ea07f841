package election

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// minVoters is the smallest number of voters that still has a majority after the loss of one.
const minVoters = 3

// desiredAssignment returns the assignment that should replace latest.Assignment, or nil if no change is needed.
// Regions with the same view compute the same result, so it does not matter which of them proposes it.
func (c *Election) desiredAssignment(v *view, latest region.Vote) *region.Assignment {
	a := latest.Assignment
	switch {
	case !a.HasLeaders():
		if len(v.World.Voters()) >= minVoters && v.allVotersActiveWithSameTopology() && c.allRegionsEligibleToLead(v) {
			return c.assignmentFromTopology(v, a)
		}
		return nil
	// An operator has force-removed regions. This case comes first, because an unfinished membership change may be
	// waiting for those regions forever.
	case v.topologyGenerationRaised(a) && v.allVotersActiveWithSameTopology():
		return c.assignmentFromTopology(v, a)
	case a.Reconfiguring():
		if c.reconfigurationComplete(v, latest) {
			next := a.NextVersion()
			next.PreviousMembers, next.NeedsUnanimity, next.JoiningReplica = nil, false, ""
			return next
		}
	case a.WorldDigest != v.World.Digest && v.allVotersActiveWithSameTopology() && v.allMembersHaveAllClaims(a):
		return c.assignmentFromTopology(v, a)
	}
	return c.reassignLeaders(v, a)
}

// proposerStaggerDelay is how long a region delays its ballot for each eligible region whose name sorts before its own.
const proposerStaggerDelay = time.Second

// shouldPropose reports whether a ballot is needed and this region has waited for its turn. Regions take turns in name
// order, because simultaneous proposers would preempt each other.
func (c *Election) shouldPropose(v *view, latest region.Vote) bool {
	if v.self == region.Witness || c.desiredAssignment(v, latest) == nil && !v.voterPromisedHigherBallot(latest) {
		c.ballotNeededSince = time.Time{}
		return false
	}
	c.ballotNeededSince = cmp.Or(c.ballotNeededSince, time.Now())
	before := 0
	for _, name := range v.World.Regions {
		if name < v.self && c.isEligibleToLead(name) {
			before++
		}
	}
	return time.Since(c.ballotNeededSince) >= time.Duration(before)*proposerStaggerDelay
}

// voterPromisedHigherBallot reports whether a reachable voter cannot accept the latest assignment because it has promised a
// higher ballot. That ballot may have been abandoned, so the assignment must be proposed again in a new one.
func (v *view) voterPromisedHigherBallot(latest region.Vote) bool {
	return slices.ContainsFunc(v.World.Voters(), func(name string) bool {
		vote := &v.vote
		if name != v.self {
			vote = v.Peers[name].Vote
		}
		return vote != nil && v.reachable(name) && vote.Accepted.Compare(latest.Accepted) < 0 && vote.Promised.Compare(latest.Accepted) > 0
	})
}

// assignmentFromTopology builds the next leader assignment from topology.yaml, to replace the assignment a. Each region
// leads the handles that the file gives to it. If the set of voters changes, the result keeps the previous voters too,
// and needs a majority of both sets (joint consensus).
func (c *Election) assignmentFromTopology(v *view, a *region.Assignment) *region.Assignment {
	next := &region.Assignment{
		Version: c.nextAssignmentVersion(v, a), WorldDigest: v.World.Digest, TopologyGeneration: v.World.Generation,
		Members: v.World.Voters(), ShardCount: v.World.Shards, ShardsByHome: v.World.ShardsByHome,
	}
	next.NeedsUnanimity = !a.HasLeaders() || v.topologyGenerationRaised(a)
	switch {
	case v.topologyGenerationRaised(a):
		next.Version += forcedRemovalBallotJump
	case a.HasLeaders() && !slices.Equal(a.Members, next.Members):
		next.PreviousMembers = a.Members
	}
	if len(next.Members) < minVoters {
		return next
	}
	if slices.Contains(next.Members, region.Witness) {
		next.RequiredReplicas = v.World.Regions
	}
	next.LeadersByHome = map[string]region.Leader{}
	for home := range v.World.ShardsByHome {
		next.LeadersByHome[home] = region.Leader{Region: home, ProcessID: v.processIDOf(home), Term: next.Version}
	}
	return next
}

// reconfigurationComplete reports whether a membership change can be finalized. A quorum and all required replicas must
// have accepted it. They must also store all earlier handle claims, or a new quorum could miss a claim.
//
// After the first election or a forced removal, every region must store the earlier claims, because each claim may have
// had only two copies.
func (c *Election) reconfigurationComplete(v *view, latest region.Vote) bool {
	a := latest.Assignment
	accepted := v.votersMatching(func(o *region.Vote) bool { return o.Accepted == latest.Accepted })
	if !v.isQuorum(a, accepted) || !accepted.containsAll(a.RequiredReplicas) {
		return false
	}
	if c.reconfigurationBarrier == nil || c.reconfigurationBarrier.ballot != latest.Accepted {
		c.reconfigurationBarrier = &reconfigurationBarrier{latest.Accepted, v.entriesStoredByAny(accepted)}
	}
	informed := func(name string) bool {
		return name == region.Witness || v.entriesStoredBy(name).Covers(c.reconfigurationBarrier.entriesToReplicate)
	}
	done := a.HasDurabilityQuorum(informed)
	if a.NeedsUnanimity {
		done = !slices.ContainsFunc(v.World.Regions, func(name string) bool { return !informed(name) })
	}
	if !done {
		c.tracker.RequestReports() // poll the peers, because their next regular status reports may be a second away
	}
	return done
}

func (v *view) entriesStoredBy(name string) crdt.Vector {
	if name == v.self {
		return v.Local.Stored
	}
	return v.Peers[name].Stored
}

// A reconfigurationBarrier records the log entries that must be replicated before a reconfiguration is complete. They are the
// entries that the ballot's acceptors stored when they first formed a quorum.
type reconfigurationBarrier struct {
	ballot             region.Ballot
	entriesToReplicate crdt.Vector
}

// entriesStoredByAny returns a vector that covers every entry stored by this region or by one of regions.
func (v *view) entriesStoredByAny(regions regionSet) crdt.Vector {
	all := v.Local.Stored.Clone()
	for name := range regions {
		all.Join(v.Peers[name].Stored)
	}
	return all
}

// reassignLeaders returns a new version of the assignment a with updated leaders, terms or required replicas.
// It returns nil if nothing needs to change.
func (c *Election) reassignLeaders(v *view, a *region.Assignment) *region.Assignment {
	next := a.NextVersion()
	next.Version = c.nextAssignmentVersion(v, a)
	c.updateRequiredReplicas(v, next)
	for home, leader := range a.LeadersByHome {
		to := c.chooseNextLeader(v, next, home, leader.Region)
		if a.NeedsUnanimity && to != leader.Region {
			// Do not fail over while switching from fixed owners to elected leaders. The fixed owner may not know of
			// the switch yet, and may still grant handles.
			continue
		}
		if c.isEligibleToLead(to) && (to != leader.Region || v.processIDOf(to) != leader.ProcessID || c.hasResigned(v, home, leader) || c.sawLaterTerm(home, leader)) {
			next.LeadersByHome[home] = region.Leader{Region: to, ProcessID: v.processIDOf(to), Term: next.Version}
		}
	}
	if maps.Equal(next.LeadersByHome, a.LeadersByHome) && slices.Equal(next.RequiredReplicas, a.RequiredReplicas) {
		return nil
	}
	return next
}

// failbackAfter is how long a region must be continuously eligible after a failover before it takes back the leadership
// of its own handles.
const failbackAfter = 30 * time.Second

// chooseNextLeader returns the region that should lead the handles that topology.yaml gives to the region home. In order of
// preference:
//
//   - the home region, once it has been eligible for failbackAfter
//   - the current leader, if it is eligible or only some links to it are down
//   - the first eligible member in name order, starting at the home region
func (c *Election) chooseNextLeader(v *view, a *region.Assignment, home, leader string) string {
	since := c.eligibleSince[home]
	switch {
	case !since.IsZero() && time.Since(since) >= failbackAfter && a.CanLead(home):
		return home
	case a.CanLead(leader) && (c.isEligibleToLead(leader) || !v.reachable(leader) && !v.quorumLostContactWith(a, leader)):
		return leader
	}
	at := max(0, slices.Index(a.Members, home))
	for _, name := range slices.Concat(a.Members[at:], a.Members[:at]) {
		if c.isEligibleToLead(name) && a.CanLead(name) {
			return name
		}
	}
	return leader
}

func (c *Election) hasResigned(v *view, home string, leader region.Leader) bool {
	if leader.Region == v.self {
		return leader.ProcessID == v.processID && c.termHasEnded(home, leader)
	}
	return v.Peers[leader.Region].ResignedTerms[home] >= leader.Term
}

// eligibilityGrace is how long a region remains eligible to lead after it becomes unready or loses its quorum, so that
// a brief stall causes no failover.
const eligibilityGrace = time.Second

// updateEligibility records which regions are eligible to lead and since when, and which peers topology.yaml lists.
func (c *Election) updateEligibility(v *view) {
	a := c.vote.Assignment
	if v.EligibleToLead && c.mayVote && (!a.HasLeaders() || a.HasQuorum(v.reachable)) {
		c.lastEligibleAt = time.Now()
	}
	c.ineligibleToLead = time.Since(c.lastEligibleAt) >= eligibilityGrace
	c.mu.Lock()
	leaves := c.resignRequested && c.hasSuccessor
	c.mu.Unlock()
	c.setEligible(v.self, c.mayVote && !leaves && !c.ineligibleToLead && v.self != region.Witness)
	for name, p := range v.Peers {
		c.setEligible(name, v.reachable(name) && p.EligibleToLead)
		c.lastInTopologyAt[name] = time.Now()
	}
	for name := range c.lastInTopologyAt {
		_, listed := v.Peers[name]
		// The peer was removed from topology.yaml since the last step. Assume that it happened just now, so that any
		// lease of that peer has time to expire.
		if !listed && !c.removedPeers[name] {
			c.lastInTopologyAt[name] = time.Now()
		}
		c.removedPeers[name] = !listed
	}
	maps.DeleteFunc(c.eligibleSince, func(name string, _ time.Time) bool { return name != v.self && v.Peers[name].Instance == "" })
}

func (c *Election) setEligible(name string, eligible bool) {
	switch {
	case !eligible:
		delete(c.eligibleSince, name)
	case c.eligibleSince[name].IsZero():
		c.eligibleSince[name] = time.Now()
	}
}

func (c *Election) isEligibleToLead(name string) bool { return !c.eligibleSince[name].IsZero() }

// successorAvailable reports whether another member is eligible to lead in place of this region.
func (c *Election) successorAvailable(v *view) bool {
	a := v.vote.Assignment
	return a.HasLeaders() && slices.ContainsFunc(a.Members, func(name string) bool { return name != v.self && a.CanLead(name) && c.isEligibleToLead(name) })
}

func (c *Election) allRegionsEligibleToLead(v *view) bool {
	return !slices.ContainsFunc(v.World.Regions, func(name string) bool { return !c.isEligibleToLead(name) })
}
