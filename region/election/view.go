package election

import (
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// A view is the input of one election step: the state of this region, and the latest report of every other voter.
type view struct {
	Local    *position.Local // nil before the database is open
	Able     bool            // the region is ready, can commit, and has all of its own decisions
	Sound    bool            // the database has every decision that this region has written
	Replaced uint64          // number of times that the database was replaced while this process ran
	World    region.World
	Peers    map[string]position.Heard

	self, process string
	vote          region.Vote
}

// refreshView fills v from the tracker's current view, and returns the tracker's view.
func (c *Election) look(v *view) position.View {
	ready, _ := c.tracker.Ready()
	seen := c.tracker.View()
	v.self, v.process = c.cfg.Region, c.cfg.Process
	v.Local, v.World, v.Peers = seen.Local(), seen.World(), seen.Voters()
	v.Sound, v.Replaced = seen.HasOwnDecisions(), seen.Replacements()
	v.Able = ready && v.Sound && seen.CanCommit()
	return seen
}

// regionSet is a set of region names.
type set map[string]bool

func (s set) has(name string) bool { return s[name] }

func (s set) hasAll(other set) bool { return s.hasEach(slices.Collect(maps.Keys(other))) }

func (s set) hasEach(names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return !s[name] })
}

// votersMatching returns the voters whose vote satisfies matches. It omits a voter if another reachable voter in the
// set echoes a different process of that voter. The voter may then have restarted and lost its vote, so the old
// process's vote must not count towards a quorum.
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

// reachable reports whether name is this region, or a peer that has reported within position.Absent.
func (v *view) present(name string) bool {
	p, known := v.Peers[name]
	return name == v.self || known && p.Instance != "" && p.Silent < position.Absent
}

// allVoteWithSameTopology reports whether every voter in topology.yaml is reachable, reports a vote, and has the same
// file.
func (v *view) unanimous() bool {
	return v.sameWorld() && !slices.ContainsFunc(v.World.Voters(), func(name string) bool { return name != v.self && v.Peers[name].Vote == nil })
}

// allHaveSameTopology reports whether every voter in topology.yaml is reachable and has the same file.
func (v *view) sameWorld() bool {
	return !slices.ContainsFunc(v.World.Voters(), func(name string) bool {
		return name != v.self && (!v.present(name) || v.Peers[name].WorldDigest != v.World.Digest)
	})
}

// quorumLostContact reports whether a quorum, counting this region, has had no report from the region lost for
// followerTimeout. If not, only a link may be down, and the other members would refuse to replace that region as
// leader.
func (v *view) unheard(a *region.Assignment, lost string) bool {
	return a.IsChosen(func(name string) bool {
		if name == v.self {
			return true
		}
		p := v.Peers[name]
		echo, ever := p.Echoes[lost]
		return name != lost && v.present(name) && (!ever || p.SentAt.Sub(echo.ReceivedAt) >= follows)
	})
}

const (
	// leaseDuration is how long a leader may serve reads after it sent a probe that a quorum has echoed.
	lease = time.Second
	// followerTimeout is how long a member refuses other leaders after a report from the current leader. It must exceed
	// leaseDuration, with a margin for clocks that run at different rates.
	follows = 1200 * time.Millisecond
)

// mayReplaceLeader reports whether this region can accept a successor to leader without violating a lease. That is the
// case if the leader has restarted, has resigned, has accepted a successor itself, or has not reported for
// followerTimeout. For a leader that was removed from topology.yaml, the timeout counts from lastListed.
func (v *view) over(home string, is region.Leader, heard time.Time) bool {
	p, known := v.Peers[is.Region]
	switch {
	case !known: // the leader is no longer in topology.yaml
		return time.Since(heard) >= follows
	case p.Instance != "" && p.Instance != is.Process, p.Resigned[home] >= is.Term, p.Silent >= follows:
		return true
	}
	later := p.Vote // a leader that never learned of its election reports no resignation
	return later != nil && later.Accepted.Compare(v.vote.Accepted) > 0 && later.Assignment.Leader(home) != is
}
