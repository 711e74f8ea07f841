package election

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// diagnoseAvailability returns why this region cannot serve claims of handles (unique names) now, or "" if it can.
// canElect says whether enough voters are reachable to elect a leader.
func (c *Election) diagnoseAvailability(v *view) (why string, canElect bool) {
	a := v.vote.Assignment
	if !c.mayVote {
		if slices.ContainsFunc(v.World.Voters(), func(name string) bool { return !v.reachable(name) }) {
			return "the database may lack decisions, and too few regions are reachable to check that", v.noPeerTimedOut()
		}
		return "the region is still learning what the others have agreed on", true
	}
	if !a.HasLeaders() {
		return "", true
	}
	if !a.HasQuorum(v.reachable) {
		return fmt.Sprintf("too few of the regions %s are reachable", strings.Join(a.Members, ", ")), false
	}
	for home, leader := range a.LeadersByHome {
		if leader.Region == v.self && !c.isServingTerm(home, leader) {
			return "decisions of the last owner may be missing here", true
		}
	}
	return "", true
}

// noPeerTimedOut reports whether every peer has reported within position.FailoverTimeout. The start of this process
// counts as a report.
func (v *view) noPeerTimedOut() bool {
	return !v.anyPeer(func(p position.VoterReport) bool { return p.SinceReport >= position.FailoverTimeout })
}

// isServingTerm reports whether this process has caught up for the given leadership term, and has not ended it.
func (c *Election) isServingTerm(home string, leader region.Leader) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.terms[home]
	return t != nil && t.leader == leader && t.openForRequests && !t.ended.Load()
}

// WhyUnavailable returns why this region cannot serve claims of handles now, or "" if it can.
func (c *Election) WhyUnavailable() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.unavailableReason
}

// CanElect reports whether enough voters are reachable to replace a lost leader.
func (c *Election) CanElect() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.canElectLeader
}

// OwnedShards returns the handle shards that this region currently owns, as comma-separated ranges.
func (c *Election) OwnedShards() string {
	var owned []string
	for _, home := range c.HomeRegionStatuses() {
		if home.Owner == c.cfg.Region {
			owned = append(owned, home.Shards)
		}
	}
	return strings.Join(owned, ",")
}

// HomeRegionStatuses returns the current owner and term of each region's share of the handles, sorted by region.
func (c *Election) HomeRegionStatuses() []region.HomeStatus {
	a := c.Assignment()
	owners := c.tracker.View().World().ShardsByHome
	if a.HasLeaders() {
		owners = a.ShardsByHome
	}
	var homes []region.HomeStatus
	for _, home := range slices.Sorted(maps.Keys(owners)) {
		leader := a.Leader(home)
		homes = append(homes, region.HomeStatus{Home: home, Shards: owners[home], Owner: cmp.Or(leader.Region, home), Term: leader.Term})
	}
	return homes
}
