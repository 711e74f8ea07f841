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
	Local                 *position.LocalState // the committed state of this region's database; nil before the database is open
	EligibleToLead        bool                 // whether the region may lead: it is ready, can commit, and has lost none of its handle claims
	HasAllOwnHandleWrites bool                 // whether the database has every claim and release of a handle that this region has written
	DBRollbackCount       uint64               // number of times that the database was replaced while this process ran
	World                 region.World
	Peers                 map[string]position.VoterReport

	self, processID string
	vote            region.Vote
}

// refreshView fills v from the tracker's current view, and returns the tracker's view.
func (c *Election) refreshView(v *view) position.View {
	ready, _ := c.tracker.Ready()
	seen := c.tracker.View()
	v.self, v.processID = c.cfg.Region, c.cfg.ProcessID
	v.Local, v.World, v.Peers = seen.Local(), seen.World(), seen.VoterReports()
	v.HasAllOwnHandleWrites, v.DBRollbackCount = seen.HasAllOwnHandleWrites(), seen.DatabaseRollbackCount()
	v.EligibleToLead = ready && v.HasAllOwnHandleWrites && seen.CanCommit()
	return seen
}

// regionSet is a set of region names.
type regionSet map[string]bool

func (s regionSet) has(name string) bool { return s[name] }

func (s regionSet) isSupersetOf(other regionSet) bool {
	return s.containsAll(slices.Collect(maps.Keys(other)))
}

func (s regionSet) containsAll(names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return !s[name] })
}

// votersMatching returns the voters whose vote satisfies matches. It omits a voter if the other matching voters
// disagree with this region about its process ID. That voter may have restarted and lost its vote.
func (v *view) votersMatching(matches func(*region.Vote) bool) regionSet {
	voters := regionSet{}
	if matches(&v.vote) {
		voters[v.self] = true
	}
	for name, p := range v.Peers {
		if p.Vote != nil && matches(p.Vote) {
			voters[name] = true
		}
	}
	for name := range voters {
		for other := range voters {
			if echo, ok := v.Peers[other].Echoes[name]; ok && name != other && v.reachable(other) && echo.Instance != v.processIDOf(name) {
				delete(voters, name)
			}
		}
	}
	return voters
}

func (v *view) processIDOf(name string) string {
	if name == v.self {
		return v.processID
	}
	return v.Peers[name].Instance
}

// reachable reports whether name is this region, or a peer that has reported within position.FailoverTimeout.
func (v *view) reachable(name string) bool {
	p, known := v.Peers[name]
	return name == v.self || known && p.Instance != "" && p.SinceReport < position.FailoverTimeout
}

// allVotersActiveWithSameTopology reports whether every voter in topology.yaml is reachable, reports a vote, and has the same
// file.
func (v *view) allVotersActiveWithSameTopology() bool {
	return v.allHaveSameTopology() && !slices.ContainsFunc(v.World.Voters(), func(name string) bool { return name != v.self && v.Peers[name].Vote == nil })
}

// allHaveSameTopology reports whether every voter in topology.yaml is reachable and has the same file.
func (v *view) allHaveSameTopology() bool {
	return !slices.ContainsFunc(v.World.Voters(), func(name string) bool {
		return name != v.self && (!v.reachable(name) || v.Peers[name].WorldDigest != v.World.Digest)
	})
}

// quorumLostContactWith reports whether a quorum has had no report from the named region for followerTimeout. This
// distinguishes a failed region from a single broken link.
func (v *view) quorumLostContactWith(a *region.Assignment, regionName string) bool {
	return a.HasEnoughAcceptances(func(name string) bool {
		if name == v.self {
			return true
		}
		p := v.Peers[name]
		echo, ever := p.Echoes[regionName]
		return name != regionName && v.reachable(name) && (!ever || p.SentAt.Sub(echo.ReceivedAt) >= followerTimeout)
	})
}

const (
	// leaseDuration is how long a leader may serve reads after sending a probe (heartbeat) that a quorum has
	// acknowledged.
	leaseDuration = time.Second
	// followerTimeout is how long a member refuses other leaders after a report from the current leader. It must exceed
	// leaseDuration, with a margin for clocks that run at different rates.
	followerTimeout = 1200 * time.Millisecond
)

// mayReplaceLeader reports whether this region can accept a successor to leader without violating a lease. It can if
// the leader has restarted, resigned, voted for a successor, or not reported for followerTimeout. For a leader that was
// removed from topology.yaml, the timeout counts from lastListed.
func (v *view) mayReplaceLeader(home string, leader region.Leader, lastListed time.Time) bool {
	p, known := v.Peers[leader.Region]
	switch {
	case !known: // the leader is no longer in topology.yaml
		return time.Since(lastListed) >= followerTimeout
	case p.Instance != "" && p.Instance != leader.ProcessID, p.ResignedTerms[home] >= leader.Term, p.SinceReport >= followerTimeout:
		return true
	}
	// A leader that never learned of its election reports no resignation, so check whether it has voted for a
	// successor.
	later := p.Vote
	return later != nil && later.Accepted.Compare(v.vote.Accepted) > 0 && later.Assignment.Leader(home) != leader
}

// anyPeer reports whether the latest report of any peer satisfies match.
func (v *view) anyPeer(match func(position.VoterReport) bool) bool {
	for _, p := range v.Peers {
		if match(p) {
			return true
		}
	}
	return false
}
