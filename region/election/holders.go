package election

import (
	"context"
	"slices"

	"github.com/pangea-db/pangea/region"
)

// A witness stores no decisions, so in a world of two regions and a witness a majority does not guarantee durability.
// The assignment instead names holders, and every holder must store every decision. Normally both regions are holders.
// If one becomes unreachable, the other removes it with the witness's vote. When the region returns it is added as a
// joining holder, and may lead once it also stores the earlier decisions.

// durabilityRule defines which regions must store a decision before the leader acknowledges it. The decision must be
// durable under both the assignment that this region has accepted and the last one known to be chosen, because an
// accepted assignment can still lose to another proposal.
type durabilityRule struct{ accepted, chosen *region.Assignment }

func (r *durabilityRule) satisfiedBy(stores func(region string) bool) bool {
	return r.accepted.Durable(stores) && (r.chosen == nil || r.chosen.Durable(stores))
}

// setDurability updates the durability rule for the accepted assignment a. chosen says whether a quorum has accepted a.
func (c *Election) setDurability(a *region.Assignment, chosen bool) {
	next := durabilityRule{accepted: a, chosen: c.durability.Load().chosen}
	if chosen {
		next.chosen = a
	}
	c.durability.Store(&next)
}

// updateHolders removes ineligible regions from next.Holders, or else adds one eligible region as a joining holder. It
// always keeps a holder that has all decisions.
func (c *Election) updateHolders(v *view, next *region.Assignment) {
	reached := slices.DeleteFunc(slices.Clone(next.Holders), func(name string) bool { return !c.isEligible(name) })
	switch {
	case len(next.Holders) == 0 || next.Founding:
	case !slices.ContainsFunc(reached, next.CanLead): // no eligible holder has all decisions
	case len(reached) < len(next.Holders):
		next.Holders = reached
		if !slices.Contains(reached, next.Joining) {
			next.Joining = ""
		}
	case next.Joining == "":
		for _, name := range v.World.Regions {
			if slices.Contains(next.Members, name) && !slices.Contains(next.Holders, name) && c.isEligible(name) {
				next.Holders, next.Joining = slices.Sorted(slices.Values(append(reached, name))), name
				return
			}
		}
	}
}

// allHaveDecisions reports whether every region that is both a member of a and listed in topology.yaml has all
// decisions.
func (v *view) allHaveDecisions(a *region.Assignment) bool {
	return !slices.ContainsFunc(v.World.Regions, func(name string) bool { return slices.Contains(a.Members, name) && !a.CanLead(name) })
}

// holderUnavailable reports whether another holder is unreachable or ineligible, so that decisions may not become
// durable. The leaders then resign, which lets one region be elected as the only holder.
func (c *Election) holderUnavailable(v *view) bool {
	a := v.vote.Assignment
	return !a.Founding && slices.ContainsFunc(a.Holders, func(name string) bool { return name != v.self && !c.isEligible(name) })
}

// WaitDurable waits until the entry at p is stored by a quorum or, in a world with a witness, by all holders. It
// returns ctx's error if ctx ends first.
func (c *Election) WaitDurable(ctx context.Context, p region.Position) error {
	anyone := func(*region.Report) bool { return true }
	return c.tracker.WaitStoredByQuorum(ctx, p.Vector(), anyone, func(stores func(string) bool) bool {
		rule := c.durability.Load()
		return rule.accepted != nil && rule.satisfiedBy(stores)
	})
}
