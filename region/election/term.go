package election

import (
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// A term is a period in which this process leads the handles of one home. It is opened at most once, and never reopens
// after it has ended, because peers that see the resignation accept a successor without waiting for the lease.
type term struct {
	leader   region.Leader
	inherits crdt.Vector   // entries to apply before the term opens; nil until a quorum follows this leader
	from     set           // followers whose reports catchUpTarget was computed from
	open     bool          // the leader has caught up and may serve requests
	doubtful bool          // the term was opened without some member: see LeaseGuard.MustRewrite
	closing  time.Time     // when the leader began to resign and stopped admitting requests; zero before that
	over     atomic.Bool   // the term has ended permanently
	inside   int           // number of lease guards that have not been released
	proved   time.Time     // send time of the latest probe that a quorum of followers has echoed
	provedAt time.Duration // leaseStart as measured by sinceBoot
}

// A probe asks the members to confirm the leader. It records its send time as measured by sinceBoot.
type question struct {
	position.Question
	at time.Duration
}

// term returns the state of leader's term for home, and creates it if necessary. The caller must hold mu.
func (c *Election) term(home string, is region.Leader) *term {
	t := c.terms[home]
	if t == nil || t.leader != is {
		t = &term{leader: is}
		c.terms[home] = t
	}
	return t
}

// drainTimeout is how long a resigning leader waits for requests in progress to finish.
const drains = 500 * time.Millisecond

// resign stops admitting requests to leader's term, and ends the term once they have drained or drainTimeout has
// passed. It reports whether the term has ended. The term of an earlier process of this region ended with that process.
func (c *Election) resign(home string, is region.Leader) bool {
	if is.Process != c.cfg.Process {
		return true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.term(home, is)
	if t.closing.IsZero() {
		t.closing = time.Now()
	}
	if t.inside == 0 || time.Since(t.closing) > drains {
		c.end(home, t)
	}
	return t.over.Load()
}

// endTerm ends t and records the resignation for the next report. The caller must hold mu.
func (c *Election) end(home string, t *term) {
	t.over.Store(true)
	c.ended[home] = max(c.ended[home], t.leader.Term)
}

// isResigning reports whether resign was called for the term. A resignation is completed even if its cause has
// disappeared.
func (c *Election) closes(home string, is region.Leader) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.term(home, is).closing.IsZero()
}

func (c *Election) resigned(home string, is region.Leader) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.term(home, is).over.Load()
}

// stepLeader records whether the accepted assignment is chosen. It then opens the terms of this process and renews
// their leases, or resigns them if the region can no longer lead.
func (c *Election) lead(v *view) {
	if a := v.vote.Assignment; a != nil {
		accepted := v.backing(func(o *region.Vote) bool { return o.Accepted == v.vote.Accepted })
		valid := v.enough(a, accepted)
		c.accept(a, valid)
		if valid != c.valid {
			c.update(func() { c.valid = valid })
		}
	}
	for home, is := range leaders(v.vote.Assignment) {
		if is.Region != v.self || is.Process != v.process {
			continue
		}
		if (c.unable || c.stuck(v) || c.closes(home, is)) && c.resign(home, is) {
			continue // only once the term has ended: draining requests still need the lease
		}
		followers := v.backing(func(o *region.Vote) bool { return o.Assignment.Leader(home) == is })
		maps.DeleteFunc(followers, func(name string, _ bool) bool { return !v.present(name) })
		if !v.vote.Assignment.HasQuorum(followers.has) {
			continue
		}
		// A term opens only after its assignment is chosen. Until then, a competing proposal may give the same term
		// number to another leader.
		if a := v.vote.Assignment; c.valid && (!a.Founding || followers.hasEach(a.Members)) {
			c.begin(v, home, is, followers)
		}
		c.prove(v, home, is, followers)
	}
}

// tryOpenTerm opens the term once this region has applied every entry that its followers stored. The followers are a
// quorum, so those entries include every acknowledged decision of earlier terms.
//
// The target is fixed when it is first computed, so that new writes cannot postpone the term. It is recomputed if a
// follower drops out, because that follower may have the only copy of an entry, and the remaining quorum suffices.
func (c *Election) begin(v *view, home string, is region.Leader, followers set) {
	c.mu.Lock()
	t := c.term(home, is)
	c.mu.Unlock()
	if t.open || t.over.Load() {
		return
	}
	if t.inherits == nil || !followers.hasAll(t.from) {
		t.inherits, t.from = v.stored(followers), followers
	}
	c.tracker.RelayEarly(t.inherits)
	if v.Local.Applied.Covers(t.inherits) || v.Local.Applied.Covers(c.tracker.View().WithoutLost(t.inherits)) {
		c.tracker.RelayEarly(nil)
		c.update(func() { t.open, t.doubtful = true, !followers.hasEach(v.vote.Assignment.Members) })
	}
}

// renewLease starts the lease at the send time of the latest probe that a quorum of followers has echoed. Each follower
// starts its own timeout later, when it receives the probe, so the lease expires first.
func (c *Election) prove(v *view, home string, is region.Leader, followers set) {
	c.mu.Lock()
	asked, proved := c.asked, c.term(home, is).proved
	c.mu.Unlock()
	for _, q := range slices.Backward(asked) {
		answered := func(name string) bool {
			return followers[name] && (name == v.self || q.AnsweredBy(v.Peers[name].Echoes[v.self].Ask))
		}
		if !q.Sent.After(proved) {
			return
		}
		if v.vote.Assignment.HasQuorum(answered) {
			c.update(func() { c.terms[home].proved, c.terms[home].provedAt = q.Sent, q.at })
			return
		}
	}
}

// publishState passes this region's election state to the tracker, which sends it in reports. The vote is withheld
// unless includeVote is true.
func (c *Election) report(v *view, settled bool) {
	c.mu.Lock()
	vote := c.vote
	s := position.ElectionState{NoStoredVote: c.blank, Proposes: c.proposal, Able: c.isAble(v.self), Resigned: maps.Clone(c.ended)}
	c.mu.Unlock()
	if settled {
		s.Vote = &vote
	}
	c.tracker.SetElectionState(s)
}
