package election

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// Resign hands this region's roles, as a leader for handles and as a required replica of them, to other regions. It
// returns when the region has neither role, when no successor is available, or when ctx ends.
func (c *Election) Resign(ctx context.Context) {
	c.resignAndWaitUntil(ctx, func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return !c.isLeaderOrRequiredReplica() || !c.hasSuccessor
	})
}

// leaveTimeout is how long a region that is being decommissioned waits for a ballot that may never succeed.
const leaveTimeout = 30 * time.Second

// Leave resigns this region's leadership permanently, and waits until the remaining voters have a quorum without it. It
// does not wait if too few voters remain for a quorum. Nor does it wait if an operator has forced the removal, which
// needs no quorum of the old members.
func (c *Election) Leave(ctx context.Context, newMembership region.World) {
	begun := time.Now()
	lastPossible := begun // last time at which a quorum still seemed possible
	c.resignAndWaitUntil(ctx, func() bool {
		c.mu.Lock()
		voting, vote, needed := c.mayVote, c.vote, c.isLeaderOrRequiredReplica()
		c.mu.Unlock()
		v := &view{vote: vote}
		c.refreshView(v)
		waited := time.Since(begun)
		if !v.quorumNeedsRemovedPeer(newMembership, voting) {
			lastPossible = time.Now()
		} else if time.Since(lastPossible) >= leaveTimeout {
			return true
		}
		// The vote is not loaded, so this region cannot know whether a quorum depends on it. It may leave only if the
		// database has no vote at all.
		if !voting {
			_, revision, err := c.store.LoadVote(ctx)
			return err == nil && revision == 0
		}
		a := vote.Assignment
		if !a.HasLeaders() || newMembership.Generation > a.TopologyGeneration || v.tooFewVotersForQuorum() {
			return true
		}
		// Stay if an earlier change of topology.yaml may still need this region's vote. The peers can take 2 s to
		// report that they have loaded that change.
		pending := a.WorldDigest != v.World.Digest && (waited < position.ReportTimeout || waited < leaveTimeout && v.allHaveSameTopology() && v.allMembersHaveAllClaims(a))
		return !needed && !pending && !a.Reconfiguring() && v.canLeaveQuorum(a, newMembership)
	})
}

// quorumNeedsRemovedPeer reports whether the election is blocked by a peer that is being removed and no longer votes.
// If voteLoaded is false, any such peer blocks it, because recovering a lost vote may need every peer.
func (v *view) quorumNeedsRemovedPeer(newMembership region.World, voteLoaded bool) bool {
	gone := func(name string) bool {
		return name != v.self && !isVoterIn(newMembership, name) && (!v.reachable(name) || v.Peers[name].Vote == nil)
	}
	if someGone := slices.ContainsFunc(v.World.Voters(), gone); !someGone || !voteLoaded {
		return someGone
	}
	lostVote := func(name string) bool { return name != v.self && v.reachable(name) && v.Peers[name].Vote == nil }
	a := v.vote.Assignment
	return a.HasLeaders() && !a.HasEnoughAcceptances(func(name string) bool { return !gone(name) && !lostVote(name) })
}

func isVoterIn(world region.World, name string) bool {
	return slices.Contains(world.Regions, name) || name == region.Witness && world.HasWitness
}

// tooFewVotersForQuorum reports whether topology.yaml lists too few voters to form a quorum of the accepted assignment, or of a
// later assignment that a peer has accepted.
func (v *view) tooFewVotersForQuorum() bool {
	lacks := func(a *region.Assignment) bool {
		return a.HasLeaders() && !a.HasQuorum(func(name string) bool { return slices.Contains(v.World.Voters(), name) })
	}
	return lacks(v.vote.Assignment) || v.anyPeer(func(p position.VoterReport) bool {
		return p.Vote != nil && p.Vote.Accepted.Compare(v.vote.Accepted) > 0 && p.WorldDigest == v.World.Digest && lacks(p.Vote.Assignment)
	})
}

// canLeaveQuorum reports whether this region may stop voting. It may if a reachable majority of the members remains in
// newMembership. It also may if too few remain for any majority, because waiting would not help.
func (v *view) canLeaveQuorum(a *region.Assignment, newMembership region.World) bool {
	remains := func(name string) bool { return isVoterIn(newMembership, name) }
	return !a.HasQuorum(remains) || a.HasQuorum(func(name string) bool { return remains(name) && v.reachable(name) })
}

func (c *Election) resignAndWaitUntil(ctx context.Context, done func() bool) {
	c.updateAndNotify(func() { c.resignRequested = true })
	c.triggerStep()
	for ctx.Err() == nil {
		c.mu.Lock()
		changed := c.changed
		c.mu.Unlock()
		if done() {
			return
		}
		select {
		case <-changed:
		case <-time.After(idleStepInterval):
		case <-ctx.Done():
		}
	}
}

// isLeaderOrRequiredReplica reports whether this region is a leader or a required replica for handles. It also returns true while no
// quorum has accepted the assignment, because the roles are then uncertain. The caller must hold mu.
func (c *Election) isLeaderOrRequiredReplica() bool {
	a := c.vote.Assignment
	if !c.assignmentChosen || a != nil && slices.Contains(a.RequiredReplicas, c.cfg.Region) {
		return true
	}
	for _, leader := range leadersOf(a) {
		if leader.Region == c.cfg.Region && leader.ProcessID == c.cfg.ProcessID {
			return true
		}
	}
	return false
}
