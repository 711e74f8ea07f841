package election

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// Resign hands this region's roles as leader and holder to other regions. It returns when the region has neither role,
// when no successor is available, or when ctx ends.
func (c *Election) Resign(ctx context.Context) {
	c.resignUntil(ctx, func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return !c.isNeeded() || !c.hasSuccessor
	})
}

// leaveTimeout is how long a region that is being decommissioned waits for a ballot that may never succeed.
const leaveTimeout = 30 * time.Second

// Leave is like Resign, for a region that is being removed permanently. world is the new membership. Leave waits until
// the remaining voters have a quorum without this region. It returns earlier if too few voters remain for that, or if
// world has a new generation, which needs no quorum of the old members.
func (c *Election) Leave(ctx context.Context, world region.World) {
	begun := time.Now()
	lastPossible := begun // last time at which a quorum still seemed possible
	c.resignUntil(ctx, func() bool {
		c.mu.Lock()
		voting, vote, needed := c.voting, c.vote, c.isNeeded()
		c.mu.Unlock()
		v := &view{vote: vote}
		c.refreshView(v)
		waited := time.Since(begun)
		if !v.needsRemovedPeer(world, voting) {
			lastPossible = time.Now()
		} else if time.Since(lastPossible) >= leaveTimeout {
			return true
		}
		if !voting { // without a loaded vote, leaving is safe only if the store has none
			_, revision, err := c.store.Vote(ctx)
			return err == nil && revision == 0
		}
		a := vote.Assignment
		if !a.HasLeaders() || world.Generation > a.Generation || v.lacksMajority() {
			return true
		}
		// The regions may be about to vote on an earlier change of topology.yaml, and would need this region for it.
		// Their reports can show a new file up to 2 s late.
		pending := a.WorldDigest != v.World.Digest && (waited < position.ReportTimeout || waited < leaveTimeout && v.allHaveSameTopology() && v.allHaveDecisions(a))
		return !needed && !pending && !a.Reconfiguring() && v.canLeaveQuorum(a, world)
	})
}

// needsRemovedPeer reports whether a ballot depends on another removed peer that is unreachable or not voting. voting
// says whether this region has its vote. A region that has lost its vote may need a report from every peer to recover
// it.
func (v *view) needsRemovedPeer(world region.World, voting bool) bool {
	gone := func(name string) bool {
		return name != v.self && !isVoterIn(world, name) && (!v.reachable(name) || v.Peers[name].Vote == nil)
	}
	if someGone := slices.ContainsFunc(v.World.Voters(), gone); !someGone || !voting {
		return someGone
	}
	lostVote := func(name string) bool { return name != v.self && v.reachable(name) && v.Peers[name].Vote == nil }
	a := v.vote.Assignment
	return a.HasLeaders() && !a.IsChosen(func(name string) bool { return !gone(name) && !lostVote(name) })
}

func isVoterIn(world region.World, name string) bool {
	return slices.Contains(world.Regions, name) || name == region.Witness && world.Witness
}

// lacksMajority reports whether topology.yaml lists too few voters to form a quorum of the accepted assignment, or of a
// later assignment that a peer has accepted.
func (v *view) lacksMajority() bool {
	lacks := func(a *region.Assignment) bool {
		return a.HasLeaders() && !a.HasQuorum(func(name string) bool { return slices.Contains(v.World.Voters(), name) })
	}
	return lacks(v.vote.Assignment) || v.anyPeer(func(p position.VoterReport) bool {
		return p.Vote != nil && p.Vote.Accepted.Compare(v.vote.Accepted) > 0 && p.WorldDigest == v.World.Digest && lacks(p.Vote.Assignment)
	})
}

// canLeaveQuorum reports whether assignment a can spare this region: either the members that remain in world include a reachable
// majority, or they are too few to ever form one.
func (v *view) canLeaveQuorum(a *region.Assignment, world region.World) bool {
	remains := func(name string) bool { return isVoterIn(world, name) }
	return !a.HasQuorum(remains) || a.HasQuorum(func(name string) bool { return remains(name) && v.reachable(name) })
}

func (c *Election) resignUntil(ctx context.Context, done func() bool) {
	c.update(func() { c.leaving = true })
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
		case <-time.After(idleInterval):
		case <-ctx.Done():
		}
	}
}

// isNeeded reports whether this region is a leader or a holder, or cannot rule that out because its assignment is not
// chosen yet. The caller must hold mu.
func (c *Election) isNeeded() bool {
	a := c.vote.Assignment
	if !c.chosen || a != nil && slices.Contains(a.Holders, c.cfg.Region) {
		return true
	}
	for _, leader := range leadersOf(a) {
		if leader.Region == c.cfg.Region && leader.Process == c.cfg.Process {
			return true
		}
	}
	return false
}
