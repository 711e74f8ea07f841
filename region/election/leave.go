package election

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// Resign hands this region's part in decisions about handles to others, and returns when it has none, or nobody can take it,
// or ctx ends.
func (c *Election) Resign(ctx context.Context) {
	c.resignUntil(ctx, func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return !c.needed() || !c.relief
	})
}

// leavePatience is how long a region that leaves waits for an agreement that may never come.
const leavePatience = 30 * time.Second

// Leave is Resign for a region that does not come back. It waits until the world that stays can decide without it, unless too few of
// its voters are left for that, or a new generation lets it decide anyway.
func (c *Election) Leave(ctx context.Context, world region.World) {
	begun := time.Now()
	hopeful := begun // when an agreement was last possible
	c.resignUntil(ctx, func() bool {
		c.mu.Lock()
		votes, vote, needed := c.votes, c.vote, c.needed()
		c.mu.Unlock()
		v := &view{vote: vote}
		c.look(v)
		waited := time.Since(begun)
		if !v.awaitsRemoved(world, votes) {
			hopeful = time.Now()
		} else if time.Since(hopeful) >= leavePatience {
			return true
		}
		if !votes { // it does not know what it has agreed to, unless that is nothing
			_, cycle, err := c.store.Vote(ctx)
			return err == nil && cycle == 0
		}
		a := vote.Assignment
		if !a.Leads() || world.Generation > a.Generation || v.lacksMajority() {
			return true
		}
		// The regions may be about to agree on an earlier change of topology.yaml. They report their file up to 2 s late.
		pending := a.World != v.World.Digest && (waited < position.Silence || waited < leavePatience && v.sameWorld() && v.informed(a))
		return !needed && !pending && !a.Changes() && v.spares(a, world)
	})
}

// awaitsRemoved reports whether a vote needs a peer that is removed too, and that takes no part. A region that does
// not know its own vote, this one or one that stays, may need the answer of any peer.
func (v *view) awaitsRemoved(world region.World, votes bool) bool {
	gone := func(name string) bool {
		return name != v.self && !staysIn(world, name) && (!v.present(name) || v.Peers[name].Vote == nil)
	}
	if someGone := slices.ContainsFunc(v.World.Voters(), gone); !someGone || !votes {
		return someGone
	}
	forgot := func(name string) bool { return name != v.self && v.present(name) && v.Peers[name].Vote == nil }
	a := v.vote.Assignment
	return a.Leads() && !a.Enough(func(name string) bool { return !gone(name) && !forgot(name) })
}

func staysIn(world region.World, name string) bool {
	return slices.Contains(world.Regions, name) || name == region.Witness && world.Witness
}

// lacksMajority reports whether topology.yaml lists too few members of the accepted assignment to replace it, or of a
// later one that a peer has accepted.
func (v *view) lacksMajority() bool {
	lacks := func(a *region.Assignment) bool {
		return a.Leads() && !a.Most(func(name string) bool { return slices.Contains(v.World.Voters(), name) })
	}
	for _, p := range v.Peers {
		if p.Vote != nil && p.Vote.Accepted.Compare(v.vote.Accepted) > 0 && p.World == v.World.Digest && lacks(p.Vote.Assignment) {
			return true
		}
	}
	return lacks(v.vote.Assignment)
}

// spares reports whether most members are in reach among those that stay, or cannot be.
func (v *view) spares(a *region.Assignment, world region.World) bool {
	stays := func(name string) bool { return staysIn(world, name) }
	return !a.Most(stays) || a.Most(func(name string) bool { return stays(name) && v.present(name) })
}

func (c *Election) resignUntil(ctx context.Context, done func() bool) {
	c.update(func() { c.leaving = true })
	c.rouse()
	for ctx.Err() == nil {
		c.mu.Lock()
		changed := c.changed
		c.mu.Unlock()
		if done() {
			return
		}
		select {
		case <-changed:
		case <-time.After(idleEvery):
		case <-ctx.Done():
		}
	}
}

// needed reports whether this region leads, or has to store each decision. The caller has locked mu.
func (c *Election) needed() bool {
	a := c.vote.Assignment
	if !c.valid || a != nil && slices.Contains(a.Holders, c.cfg.Region) {
		return true
	}
	for _, is := range leaders(a) {
		if is.Region == c.cfg.Region && is.Process == c.cfg.Process {
			return true
		}
	}
	return false
}
