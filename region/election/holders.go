package election

import (
	"context"
	"slices"

	"github.com/pangea-db/pangea/region"
)

// A witness votes but stores no data, so with two regions and a witness a majority does not guarantee durability. The
// assignment instead names holders: required replicas that must each store every claim and release of a handle.
//
// Normally both regions are holders. If one becomes unreachable, the other removes it with the witness's vote. When the
// region returns it is added again, and may lead once it has caught up.

// durabilityRule defines which regions must store a handle claim or release before it is acknowledged. It combines the
// accepted and the last chosen leader assignment, because an accepted Paxos proposal can still lose.
type durabilityRule struct{ acceptedAssignment, chosenAssignment *region.Assignment }

func (r *durabilityRule) satisfiedBy(stores func(region string) bool) bool {
	return r.acceptedAssignment.HasDurabilityQuorum(stores) && (r.chosenAssignment == nil || r.chosenAssignment.HasDurabilityQuorum(stores))
}

// setDurabilityRule updates which regions must store a handle claim, after this region has accepted the assignment a.
// chosen says whether a quorum has accepted that assignment too.
func (c *Election) setDurabilityRule(a *region.Assignment, chosen bool) {
	next := durabilityRule{acceptedAssignment: a, chosenAssignment: c.durability.Load().chosenAssignment}
	if chosen {
		next.chosenAssignment = a
	}
	c.durability.Store(&next)
}

// updateRequiredReplicas updates the required replicas in the assignment next, which are the regions that must store every
// handle claim. It removes ineligible regions, or else adds one eligible region, which must then catch up. It always
// keeps a region that has all claims.
func (c *Election) updateRequiredReplicas(v *view, next *region.Assignment) {
	reached := slices.DeleteFunc(slices.Clone(next.RequiredReplicas), func(name string) bool { return !c.isEligibleToLead(name) })
	switch {
	case len(next.RequiredReplicas) == 0 || next.NeedsUnanimity:
	case !slices.ContainsFunc(reached, next.CanLead): // no eligible region has all handle claims, so the set of replicas must not change
	case len(reached) < len(next.RequiredReplicas):
		next.RequiredReplicas = reached
		if !slices.Contains(reached, next.JoiningReplica) {
			next.JoiningReplica = ""
		}
	case next.JoiningReplica == "":
		for _, name := range v.World.Regions {
			if slices.Contains(next.Members, name) && !slices.Contains(next.RequiredReplicas, name) && c.isEligibleToLead(name) {
				next.RequiredReplicas, next.JoiningReplica = slices.Sorted(slices.Values(append(reached, name))), name
				return
			}
		}
	}
}

// allMembersHaveAllClaims reports whether all members of the assignment a have every claim and release of a handle. Members
// that topology.yaml no longer lists are ignored.
func (v *view) allMembersHaveAllClaims(a *region.Assignment) bool {
	return !slices.ContainsFunc(v.World.Regions, func(name string) bool { return slices.Contains(a.Members, name) && !a.CanLead(name) })
}

// requiredReplicaUnavailable reports whether a peer that must store every handle claim is unreachable or ineligible.
// Claims might then block forever, so the leaders resign to let an election drop that peer.
func (c *Election) requiredReplicaUnavailable(v *view) bool {
	a := v.vote.Assignment
	return !a.NeedsUnanimity && slices.ContainsFunc(a.RequiredReplicas, func(name string) bool { return name != v.self && !c.isEligibleToLead(name) })
}

// WaitDurable waits until a quorum stores the log entry at position p. If one voter is a witness, which stores no data,
// it waits for all required replicas instead. It returns ctx's error if ctx ends first.
func (c *Election) WaitDurable(ctx context.Context, p region.Position) error {
	anyone := func(*region.Report) bool { return true }
	return c.tracker.WaitStoredByQuorum(ctx, p.Vector(), anyone, func(stores func(string) bool) bool {
		rule := c.durability.Load()
		return rule.acceptedAssignment != nil && rule.satisfiedBy(stores)
	})
}
