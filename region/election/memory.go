package election

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
)

// recall reports whether the region knows its vote. If its database has forgotten that, or may have, it learns from
// the others first what they have agreed on.
func (c *Election) recall(ctx context.Context, v *view) bool {
	if v.Replaced != c.replaced {
		c.replaced = v.Replaced
		c.forget()
	}
	if c.votes && c.cycle > 0 {
		return true
	}
	if !v.Sound || !v.answered() || time.Now().Before(c.saveAt) {
		return false
	}
	vote, cycle, err := c.store.Vote(ctx)
	if err != nil {
		return false
	}
	if c.blank = cycle == 0 || v.knowsMore(vote); c.blank {
		c.forget()
		if !c.learn(v, &vote) {
			return false
		}
	}
	c.cycle = cycle
	c.save(ctx, vote) // what was read may not be durable, and no other process may save what it has read
	if c.cycle > 0 {
		c.blank = false
		c.update(func() { c.votes = true })
	}
	return c.cycle > 0
}

// forget ends this region's part until it has learned. Its terms rested on what its database had.
func (c *Election) forget() {
	c.cycle, c.ballot, c.proposal = 0, region.Ballot{}, nil
	if !c.votes {
		return
	}
	c.learned = nil
	c.update(func() {
		c.votes = false
		for home, t := range c.terms {
			c.end(home, t)
		}
	})
}

// answered reports whether a peer has answered this process, if there is any.
func (v *view) answered() bool {
	for _, p := range v.Peers {
		if p.Answers {
			return true
		}
	}
	return len(v.Peers) == 0
}

// knowsMore reports whether a peer has heard this region promise more than its database knows.
func (v *view) knowsMore(vote region.Vote) bool {
	for _, p := range v.Peers {
		if p.Echoes[v.self].Promised.Compare(vote.Promised) > 0 {
			return true
		}
	}
	return false
}

// learn makes vote the latest that the others know. Every majority in which this region may have voted has one of
// those that must have answered, and all that was decided with its vote must be stored here again.
func (c *Election) learn(v *view, vote *region.Vote) bool {
	answers, voters, withheld := set{}, set{}, false
	for name, p := range v.Peers {
		if !p.Answers || !v.present(name) {
			continue
		}
		answers[name], withheld = true, withheld || p.Withheld
		promised := []region.Ballot{p.Echoes[v.self].Promised}
		if p.Vote != nil {
			voters[name] = true
			promised = append(promised, p.Vote.Promised)
			if p.Vote.Accepted.Compare(vote.Accepted) > 0 {
				vote.Accepted, vote.Assignment = p.Vote.Accepted, p.Vote.Assignment
			}
		}
		vote.Promised = slices.MaxFunc(append(promised, vote.Promised), region.Ballot.Compare)
	}
	if !v.meets(vote.Assignment, voters) && (withheld || len(answers) < len(v.Peers)) {
		c.learned = nil
		return false
	}
	if c.learned == nil || !answers.hasAll(c.from) {
		c.learned, c.from = v.stored(answers), answers
	}
	return v.self == region.Witness || v.Local.Stored.Covers(c.tracker.Look().WithoutLost(c.learned))
}

// meets reports whether each majority in which this region may have voted has one of some others. While members change, it
// may have voted with the former ones too.
func (v *view) meets(a *region.Assignment, voters set) bool {
	groups := [][]string{v.World.Voters()}
	if a.Leads() {
		groups = [][]string{a.Members, a.Former}
	}
	return !slices.ContainsFunc(groups, func(members []string) bool {
		known := slices.DeleteFunc(slices.Clone(members), func(name string) bool { return !voters[name] })
		return len(known) < (len(members)+1)/2
	})
}
