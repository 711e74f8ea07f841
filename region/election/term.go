package election

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// A term is a period in which this process is the leader for one region's share of the handles (unique names). A term
// never resumes after it has ended, because peers that see the resignation accept a successor without waiting for the
// lease to expire.
type term struct {
	quorumWaits sync.Map // for each log entry on which a request waits, a channel that is closed when that wait ends

	leader               region.Leader
	catchUpTarget        crdt.Vector   // log entries to apply before serving as leader; nil until a quorum follows this leader
	catchUpPeers         regionSet     // the followers with which the new leader must catch up
	openForRequests      bool          // the leader has caught up and may serve requests
	mustRewriteOldClaims bool          // whether claims from earlier terms must be written again, because a member was missing at the takeover
	resigningSince       time.Time     // when the leader began to resign and stopped admitting requests; zero before that
	ended                atomic.Bool   // the term has ended permanently
	activeRequests       int           // number of lease guards that have not been released
	leaseStart           time.Time     // send time of the latest lease-renewal probe that a quorum has acknowledged
	leaseStartSinceBoot  time.Duration // the start of the lease on the boot clock, which keeps running during a suspend
}

// leaseProbe is a heartbeat with which a leader renews its lease. Its send time is also recorded on the boot clock,
// which keeps running during a suspend.
type leaseProbe struct {
	position.Probe
	sentSinceBoot time.Duration
}

// getOrCreateTerm returns the state of the given leader's term, creating it if necessary. The caller must hold mu.
func (c *Election) getOrCreateTerm(home string, leader region.Leader) *term {
	t := c.terms[home]
	if t == nil || t.leader != leader {
		t = &term{leader: leader}
		c.terms[home] = t
	}
	return t
}

// drainTimeout is how long a resigning leader waits for requests in progress to finish.
const drainTimeout = 500 * time.Millisecond

// resign stops admitting requests to the leader's term, and reports whether the term has ended. It ends once the
// requests have drained, or after drainTimeout. The term of an earlier process counts as ended.
func (c *Election) resign(home string, leader region.Leader) bool {
	if leader.ProcessID != c.cfg.ProcessID {
		return true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.getOrCreateTerm(home, leader)
	if t.resigningSince.IsZero() {
		t.resigningSince = time.Now()
	}
	if t.activeRequests == 0 || time.Since(t.resigningSince) > drainTimeout {
		c.endTerm(home, t)
	}
	return t.ended.Load()
}

// endTerm ends the leadership term t, and records the resignation so that the next status report announces it. The
// caller must hold mu.
func (c *Election) endTerm(home string, t *term) {
	t.ended.Store(true)
	c.endedTerms[home] = max(c.endedTerms[home], t.leader.Term)
}

// isResigning reports whether this process has begun to resign from the term. A resignation is always completed, even
// if its cause has disappeared.
func (c *Election) isResigning(home string, leader region.Leader) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.getOrCreateTerm(home, leader).resigningSince.IsZero()
}

func (c *Election) termHasEnded(home string, leader region.Leader) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.getOrCreateTerm(home, leader).ended.Load()
}

// stepLeader records whether a quorum has accepted this region's leader assignment. For each term that the assignment
// gives to this process, it then starts serving and renews the lease, or resigns if the region can no longer lead.
func (c *Election) stepLeader(v *view) {
	if a := v.vote.Assignment; a != nil {
		accepted := v.votersMatching(func(o *region.Vote) bool { return o.Accepted == v.vote.Accepted })
		chosen := v.isQuorum(a, accepted)
		c.setDurabilityRule(a, chosen)
		if chosen != c.assignmentChosen {
			c.updateAndNotify(func() { c.assignmentChosen = chosen })
		}
	}
	for home, leader := range leadersOf(v.vote.Assignment) {
		if leader.Region != v.self || leader.ProcessID != v.processID {
			continue
		}
		if (c.ineligibleToLead || c.requiredReplicaUnavailable(v) || c.isResigning(home, leader)) && c.resign(home, leader) {
			continue // The resignation is complete, so the lease needs no more renewals.
		}
		followers := v.votersMatching(func(o *region.Vote) bool { return o.Assignment.Leader(home) == leader })
		maps.DeleteFunc(followers, func(name string, _ bool) bool { return !v.reachable(name) })
		if !v.vote.Assignment.HasQuorum(followers.has) {
			continue
		}
		// A term opens only after its assignment is chosen. Until then, a competing proposal may give the same term
		// number to another leader.
		if a := v.vote.Assignment; c.assignmentChosen && (!a.NeedsUnanimity || followers.containsAll(a.Members)) {
			c.startServingTermIfCaughtUp(v, home, leader, followers)
		}
		c.renewLease(v, home, leader, followers)
	}
}

// startServingTermIfCaughtUp lets a new leader start serving once it has applied every log entry that its followers stored. The
// followers are a quorum, so those entries include every handle claim and release acknowledged in earlier terms.
//
// The target is fixed when it is first computed, so that new writes cannot postpone the term. It is recomputed if a
// follower drops out, because that follower may have the only copy of an entry, and the remaining quorum suffices.
func (c *Election) startServingTermIfCaughtUp(v *view, home string, leader region.Leader, followers regionSet) {
	c.mu.Lock()
	t := c.getOrCreateTerm(home, leader)
	c.mu.Unlock()
	if t.openForRequests || t.ended.Load() {
		return
	}
	if t.catchUpTarget == nil || !followers.isSupersetOf(t.catchUpPeers) {
		t.catchUpTarget, t.catchUpPeers = v.entriesStoredByAny(followers), followers
	}
	c.tracker.RequestEarlyRelay(t.catchUpTarget)
	if v.Local.Applied.Covers(t.catchUpTarget) || v.Local.Applied.Covers(c.tracker.View().WithoutLostEntries(t.catchUpTarget)) {
		c.tracker.RequestEarlyRelay(nil)
		c.updateAndNotify(func() {
			t.openForRequests, t.mustRewriteOldClaims = true, !followers.containsAll(v.vote.Assignment.Members)
		})
	}
}

// renewLease restarts the leader's lease at the send time of the latest probe (heartbeat) that a quorum has
// acknowledged. Each follower starts its own timeout later, when it receives the probe, so the lease expires before any
// follower accepts another leader.
func (c *Election) renewLease(v *view, home string, leader region.Leader, followers regionSet) {
	c.mu.Lock()
	probes, leaseStart := c.leaseProbes, c.getOrCreateTerm(home, leader).leaseStart
	c.mu.Unlock()
	for _, q := range slices.Backward(probes) {
		echoed := func(name string) bool {
			return followers[name] && (name == v.self || q.EchoedBy(v.Peers[name].Echoes[v.self].LeadershipProbe))
		}
		if !q.SentAt.After(leaseStart) {
			return
		}
		if v.vote.Assignment.HasQuorum(echoed) {
			c.updateAndNotify(func() { c.terms[home].leaseStart, c.terms[home].leaseStartSinceBoot = q.SentAt, q.sentSinceBoot })
			return
		}
	}
}

// publishState passes this region's election state to the tracker, which sends it in reports. The vote is withheld
// unless includeVote is true.
func (c *Election) publishState(v *view, includeVote bool) {
	c.mu.Lock()
	vote := c.vote
	s := position.ElectionState{NoStoredVote: c.voteLost, Proposal: c.proposal, EligibleToLead: c.isEligibleToLead(v.self), ResignedTerms: maps.Clone(c.endedTerms)}
	c.mu.Unlock()
	if includeVote {
		s.Vote = &vote
	}
	c.tracker.SetElectionState(s)
}
