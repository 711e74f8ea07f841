package election

import (
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// fewest is how many regions a world has in which most can be without one.
const fewest = 3

// wish returns the assignment that should follow the latest one, as far as this region sees; nil if that is as it
// should be. All regions that see the same wish the same.
func (c *Election) wish(v *view, latest region.Vote) *region.Assignment {
	a := latest.Assignment
	switch {
	case !a.Leads():
		if len(v.World.Voters()) >= fewest && v.unanimous() && c.allAble(v) {
			return c.assign(v, a)
		}
		return nil
	case v.recovers(a) && v.unanimous(): // a change under way may need who is lost
		return c.assign(v, a)
	case a.Changes():
		if c.complete(v, latest) {
			next := a.Next()
			next.Former, next.Founding, next.Joining = nil, false, ""
			return next
		}
	case a.World != v.World.Digest && v.unanimous() && v.informed(a):
		return c.assign(v, a)
	}
	return c.succeed(v, a)
}

// turnAfter is how long each region lets those before it act on a wish that they share.
const turnAfter = time.Second

// wants reports whether it is this region's turn to propose what it wishes. If all did, none might succeed.
func (c *Election) wants(v *view, latest region.Vote) bool {
	if v.self == region.Witness || c.wish(v, latest) == nil && !v.strands(latest) {
		c.wanted = time.Time{}
		return false
	}
	if c.wanted.IsZero() {
		c.wanted = time.Now()
	}
	before := 0
	for _, name := range v.World.Regions {
		if name < v.self && c.isAble(name) {
			before++
		}
	}
	return time.Since(c.wanted) >= time.Duration(before)*turnAfter
}

// strands reports whether a region can no longer accept the latest assignment: it has promised a later ballot, in which
// nobody may ever propose anything. So the assignment is proposed again.
func (v *view) strands(latest region.Vote) bool {
	return slices.ContainsFunc(v.World.Voters(), func(name string) bool {
		vote := &v.vote
		if name != v.self {
			vote = v.Peers[name].Vote
		}
		return vote != nil && v.present(name) && vote.Accepted.Compare(latest.Accepted) < 0 && vote.Promised.Compare(latest.Accepted) > 0
	})
}

// assign returns the assignment that topology.yaml describes, after another one.
func (c *Election) assign(v *view, a *region.Assignment) *region.Assignment {
	next := &region.Assignment{
		Version: c.versionAfter(v, a), World: v.World.Digest, Generation: v.World.Generation,
		Members: v.World.Voters(), Shards: v.World.Shards, Owners: v.World.Owners,
	}
	next.Founding = !a.Leads() || v.recovers(a)
	switch {
	case v.recovers(a):
		next.Version += generation
	case a.Leads() && !slices.Equal(a.Members, next.Members):
		next.Former = a.Members
	}
	if len(next.Members) < fewest {
		return next
	}
	if slices.Contains(next.Members, region.Witness) {
		next.Holders = v.World.Regions
	}
	next.Leaders = map[string]region.Leader{}
	for home := range v.World.Owners {
		next.Leaders[home] = region.Leader{Region: home, Process: v.processOf(home), Term: next.Version}
	}
	return next
}

// complete reports whether enough members have accepted an assignment, and have what was decided before it: for the first
// one, which may rest on decisions that two regions have, all members.
func (c *Election) complete(v *view, latest region.Vote) bool {
	a := latest.Assignment
	accepted := v.backing(func(o *region.Vote) bool { return o.Accepted == latest.Accepted })
	if !v.enough(a, accepted) || !accepted.hasEach(a.Holders) {
		return false
	}
	if c.before == nil || c.before.ballot != latest.Accepted {
		c.before = &before{latest.Accepted, v.stored(accepted)}
	}
	informed := func(name string) bool { return name == region.Witness || v.storedBy(name).Covers(c.before.stored) }
	done := a.Durable(informed)
	if a.Founding {
		done = !slices.ContainsFunc(v.World.Regions, func(name string) bool { return !informed(name) })
	}
	if !done {
		c.tracker.RequestReports() // or they would report it up to a second later
	}
	return done
}

func (v *view) storedBy(name string) crdt.Vector {
	if name == v.self {
		return v.Local.Stored
	}
	return v.Peers[name].Stored
}

// before is what the members stored when all had accepted a ballot.
type before struct {
	ballot region.Ballot
	stored crdt.Vector
}

// stored is what any of some regions stores.
func (v *view) stored(by set) crdt.Vector {
	all := v.Local.Stored.Clone()
	for name := range by {
		all.Join(v.Peers[name].Stored)
	}
	return all
}

// succeed returns an assignment with other leaders where that is due; nil if it is not.
func (c *Election) succeed(v *view, a *region.Assignment) *region.Assignment {
	next := a.Next()
	next.Version = c.versionAfter(v, a)
	c.hold(v, next)
	for home, is := range a.Leaders {
		to := c.successor(v, next, home, is.Region)
		if a.Founding && to != is.Region {
			continue // that one may still decide by its topology.yaml
		}
		if c.isAble(to) && (to != is.Region || v.processOf(to) != is.Process || c.hasResigned(v, home, is) || c.overtaken(home, is)) {
			next.Leaders[home] = region.Leader{Region: to, Process: v.processOf(to), Term: next.Version}
		}
	}
	if maps.Equal(next.Leaders, a.Leaders) && slices.Equal(next.Holders, a.Holders) {
		return nil
	}
	return next
}

// steadyAfter is how long a home must have been able before it decides about its handles again.
const steadyAfter = 30 * time.Second

// successor is the region that should decide about the handles of a home: the one that does, while it can, or the
// first able one from the home on. A home that is back gets them in the end.
func (c *Election) successor(v *view, a *region.Assignment, home, leader string) string {
	since := c.able[home]
	switch {
	case !since.IsZero() && time.Since(since) >= steadyAfter && a.Informed(home):
		return home
	case a.Informed(leader) && (c.isAble(leader) || !v.present(leader) && !v.unheard(a, leader)):
		return leader
	}
	at := max(0, slices.Index(a.Members, home))
	for _, name := range slices.Concat(a.Members[at:], a.Members[:at]) {
		if c.isAble(name) && a.Informed(name) {
			return name
		}
	}
	return leader
}

func (c *Election) hasResigned(v *view, home string, is region.Leader) bool {
	if is.Region == v.self {
		return is.Process == v.process && c.resigned(home, is)
	}
	return v.Peers[is.Region].Resigned[home] >= is.Term
}

// unableFor is how long a region goes on as able when it is not.
const unableFor = time.Second

// observe notes since when regions are able to decide.
func (c *Election) observe(v *view) {
	a := c.vote.Assignment
	if v.Able && c.votes && (!a.Leads() || a.Most(v.present)) {
		c.wasAble = time.Now()
	}
	c.unable = time.Since(c.wasAble) >= unableFor
	c.mu.Lock()
	leaves := c.leaving && c.relief
	c.mu.Unlock()
	c.note(v.self, c.votes && !leaves && !c.unable && v.self != region.Witness)
	for name, p := range v.Peers {
		c.note(name, v.present(name) && p.Able)
		c.listed[name] = time.Now()
	}
	for name := range c.listed {
		_, is := v.Peers[name]
		if !is && !c.dropped[name] { // it may have been there until now
			c.listed[name] = time.Now()
		}
		c.dropped[name] = !is
	}
	maps.DeleteFunc(c.able, func(name string, _ time.Time) bool { return name != v.self && v.Peers[name].Instance == "" })
}

func (c *Election) note(name string, able bool) {
	switch {
	case !able:
		delete(c.able, name)
	case c.able[name].IsZero():
		c.able[name] = time.Now()
	}
}

func (c *Election) isAble(name string) bool { return !c.able[name].IsZero() }

// relieved reports whether another member could decide in this region's place.
func (c *Election) relieved(v *view) bool {
	a := v.vote.Assignment
	return a.Leads() && slices.ContainsFunc(a.Members, func(name string) bool { return name != v.self && a.Informed(name) && c.isAble(name) })
}

func (c *Election) allAble(v *view) bool {
	return !slices.ContainsFunc(v.World.Regions, func(name string) bool { return !c.isAble(name) })
}
