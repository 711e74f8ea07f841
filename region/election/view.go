package election

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// view is what a region sees of all, itself included.
type view struct {
	Local    *position.Local // nil before the database is open
	Able     bool            // the region serves, takes writes, and knows all that it has decided
	Sound    bool            // its database has all that the region wrote
	Replaced uint64          // as in position.View.Replacements
	World    region.World
	Peers    map[string]position.Heard

	self, process string
	vote          region.Vote
}

// look fills v with what the tracker knows now, which it returns.
func (c *Election) look(v *view) position.View {
	ready, _ := c.tracker.Ready()
	seen := c.tracker.Look()
	v.self, v.process = c.cfg.Region, c.cfg.Process
	v.Local, v.World, v.Peers = seen.Local(), seen.World(), seen.Voters()
	v.Sound, v.Replaced = seen.HasOwnDecisions(), seen.Replacements()
	v.Able = ready && v.Sound && seen.CanCommit()
	return seen
}

// set has names of regions.
type set map[string]bool

func (s set) has(name string) bool { return s[name] }

func (s set) hasAll(other set) bool {
	for name := range other {
		if !s[name] {
			return false
		}
	}
	return true
}

func (s set) hasEach(names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return !s[name] })
}

// backing are the regions whose vote matches. A region that was restarted may have forgotten what its former
// process had promised: if one of them that is present has heard of another process, that region does not count.
func (v *view) backing(matches func(*region.Vote) bool) set {
	backing := set{}
	if matches(&v.vote) {
		backing[v.self] = true
	}
	for name, p := range v.Peers {
		if p.Vote != nil && matches(p.Vote) {
			backing[name] = true
		}
	}
	for name := range backing {
		for other := range backing {
			if echo, heard := v.Peers[other].Echoes[name]; heard && name != other && v.present(other) && echo.Instance != v.processOf(name) {
				delete(backing, name)
			}
		}
	}
	return backing
}

func (v *view) processOf(name string) string {
	if name == v.self {
		return v.process
	}
	return v.Peers[name].Instance
}

// present reports whether a region was heard of lately.
func (v *view) present(name string) bool {
	p, known := v.Peers[name]
	return name == v.self || known && p.Instance != "" && p.Silent < position.Absent
}

// unanimous reports whether all regions of topology.yaml are present, vote, and have the same file.
func (v *view) unanimous() bool {
	return v.sameWorld() && !slices.ContainsFunc(v.World.Voters(), func(name string) bool { return name != v.self && v.Peers[name].Vote == nil })
}

// sameWorld reports whether all regions of topology.yaml are present, and have the same file.
func (v *view) sameWorld() bool {
	return !slices.ContainsFunc(v.World.Voters(), func(name string) bool {
		return name != v.self && (!v.present(name) || v.Peers[name].World != v.World.Digest)
	})
}

// unheard reports whether most members have not heard a region for a while. Otherwise it may be alive behind a cut link.
func (v *view) unheard(a *region.Assignment, lost string) bool {
	return a.Enough(func(name string) bool {
		if name == v.self {
			return true
		}
		p := v.Peers[name]
		echo, ever := p.Echoes[lost]
		return name != lost && v.present(name) && (!ever || p.SentAt.Sub(echo.ReceivedAt) >= follows)
	})
}

const (
	// lease is how long a leader reads without asking again, from its question on.
	lease = time.Second
	// follows is how long a member that has heard a leader accepts no other one. It is longer, as clocks differ
	// in speed.
	follows = 1200 * time.Millisecond
)

// over reports whether a leader decides no more, as far as this region is asked: it was heard to have
// resigned, to have restarted or to follow a later one, or not at all for a while.
func (v *view) over(home string, is region.Leader, heard time.Time) bool {
	p, known := v.Peers[is.Region]
	switch {
	case !known: // no longer in topology.yaml
		return time.Since(heard) >= follows
	case p.Instance != "" && p.Instance != is.Process, p.Resigned[home] >= is.Term, p.Silent >= follows:
		return true
	}
	later := p.Vote // it may have been elected and never have known
	return later != nil && later.Accepted.Compare(v.vote.Accepted) > 0 && later.Assignment.Leader(home) != is
}
