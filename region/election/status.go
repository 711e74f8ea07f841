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

// trouble says why claims in this region cannot be decided now, "" if they can, and whether enough regions are in reach
// to end that.
func (c *Election) trouble(v *view) (why string, elects bool) {
	a := v.vote.Assignment
	if !c.votes {
		if slices.ContainsFunc(v.World.Voters(), func(name string) bool { return !v.present(name) }) {
			return "the database may lack decisions, and too few regions are in reach to tell", v.early()
		}
		return "the region is still learning what the others have agreed on", true
	}
	if !a.Leads() {
		return "", true
	}
	if !a.Most(v.present) {
		return fmt.Sprintf("too few of the regions %s are in reach", strings.Join(a.Members, ", ")), false
	}
	for home, is := range a.Leaders {
		if is.Region == v.self && !c.leads(home, is) {
			return "decisions of the last owner may be missing here", true
		}
	}
	return "", true
}

// early reports whether no peer has been silent for long: each was heard lately, or this process has just started.
func (v *view) early() bool {
	for _, p := range v.Peers {
		if p.Silent >= position.Absent {
			return false
		}
	}
	return true
}

// leads reports whether a term of this process has begun, and not ended.
func (c *Election) leads(home string, is region.Leader) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.terms[home]
	return t != nil && t.leader == is && t.open && !t.over.Load()
}

// Undecided says why claims in this region cannot be decided now; "" if they can.
func (c *Election) Undecided() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.reason
}

// Elects reports whether enough regions are in reach to replace a leader that is lost.
func (c *Election) Elects() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.elects
}

// Owned are the shards that this region decides about, as ranges.
func (c *Election) Owned() string {
	var owned []string
	for _, home := range c.Homes() {
		if home.Owner == c.cfg.Region {
			owned = append(owned, home.Shards)
		}
	}
	return strings.Join(owned, ",")
}

// Homes says who decides about which handles.
func (c *Election) Homes() []region.HomeStatus {
	a := c.Assignment()
	owners := c.tracker.Look().World().Owners
	if a.Leads() {
		owners = a.Owners
	}
	var homes []region.HomeStatus
	for _, home := range slices.Sorted(maps.Keys(owners)) {
		is := a.Leader(home)
		homes = append(homes, region.HomeStatus{Home: home, Shards: owners[home], Owner: cmp.Or(is.Region, home), Term: is.Term})
	}
	return homes
}
