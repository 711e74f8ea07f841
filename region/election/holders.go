package election

import (
	"context"
	"slices"

	"github.com/pangea-db/pangea/region"
)

// In a world of two regions and a witness both regions store each decision. If one is out of reach, the other goes on
// without it, by the vote of the witness. Once it is back it stores each decision again, and when it has those from
// before too, it may lead.

// rule says which regions must store a decision before it is answered: enough by the assignment that this region has accepted
// and, until that is valid, also by the last valid one. Another proposal may win against an assignment that is not valid yet.
type rule struct{ accepted, valid *region.Assignment }

func (r *rule) met(stores func(region string) bool) bool {
	return r.accepted.Durable(stores) && (r.valid == nil || r.valid.Durable(stores))
}

// accept sets the rule for an accepted assignment.
func (c *Election) accept(a *region.Assignment, valid bool) {
	next := rule{accepted: a, valid: c.durable.Load().valid}
	if valid {
		next.valid = a
	}
	c.durable.Store(&next)
}

// hold changes who stores each decision, where that is due.
func (c *Election) hold(v *view, next *region.Assignment) {
	reached := slices.DeleteFunc(slices.Clone(next.Holders), func(name string) bool { return !c.isAble(name) })
	switch {
	case len(next.Holders) == 0 || next.Founding:
	case !slices.ContainsFunc(reached, next.Informed): // nobody knows all decisions
	case len(reached) < len(next.Holders):
		next.Holders = reached
		if !slices.Contains(reached, next.Joining) {
			next.Joining = ""
		}
	case next.Joining == "":
		for _, name := range v.World.Regions {
			if slices.Contains(next.Members, name) && !slices.Contains(next.Holders, name) && c.isAble(name) {
				next.Holders, next.Joining = slices.Sorted(slices.Values(append(reached, name))), name
				return
			}
		}
	}
}

// informed reports whether all regions that an assignment and topology.yaml have in common know all decisions.
func (v *view) informed(a *region.Assignment) bool {
	return !slices.ContainsFunc(v.World.Regions, func(name string) bool { return slices.Contains(a.Members, name) && !a.Informed(name) })
}

// stuck reports whether another region that has to store each decision is out of reach. Then the leaders resign, so that one
// of them can go on without it.
func (c *Election) stuck(v *view) bool {
	a := v.vote.Assignment
	return !a.Founding && slices.ContainsFunc(a.Holders, func(name string) bool { return name != v.self && !c.isAble(name) })
}

// WaitDurable returns once as many regions store the entry at p as a decision needs, or with ctx's error.
func (c *Election) WaitDurable(ctx context.Context, p region.Position) error {
	anyone := func(*region.Report) bool { return true }
	return c.tracker.WaitAmong(ctx, p.Vector(), anyone, func(stores func(string) bool) bool {
		rule := c.durable.Load()
		return rule.accepted != nil && rule.met(stores)
	})
}
