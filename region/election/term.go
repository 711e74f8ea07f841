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

// term is one in which this process decides about the handles of a home.
type term struct {
	leader   region.Leader
	inherits crdt.Vector   // what to apply before it begins; nil until most members have told
	from     set           // these
	open     bool          // it has begun
	doubtful bool          // an earlier leader may have decided what this region does not know
	closing  time.Time     // no more requests are let in since
	over     atomic.Bool   // it has ended, for good
	inside   int           // requests under way
	proved   time.Time     // most members have answered a question of that time, and followed
	provedAt time.Duration // the same since the machine has started
}

// question is one to the members, and when it was asked since the machine has started.
type question struct {
	position.Question
	at time.Duration
}

// term returns that of an assignment, with mu locked.
func (c *Election) term(home string, is region.Leader) *term {
	t := c.terms[home]
	if t == nil || t.leader != is {
		t = &term{leader: is}
		c.terms[home] = t
	}
	return t
}

// drains is how long a leader that resigns lets the requests under way finish.
const drains = 500 * time.Millisecond

// resign ends a term of this region, and reports whether it has ended.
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

// end ends a term, with mu locked.
func (c *Election) end(home string, t *term) {
	t.over.Store(true)
	c.ended[home] = max(c.ended[home], t.leader.Term)
}

// closes reports whether a term is about to end: it does, even if nobody wants that any more.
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

// lead begins the terms of this process, renews their leases, and ends them when it is not able to decide.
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
			continue // until it has ended, the requests under way need proof that it leads
		}
		followers := v.backing(func(o *region.Vote) bool { return o.Assignment.Leader(home) == is })
		maps.DeleteFunc(followers, func(name string, _ bool) bool { return !v.present(name) })
		if !v.vote.Assignment.Most(followers.has) {
			continue
		}
		// Before it is valid, another leader may have the same term.
		if a := v.vote.Assignment; c.valid && (!a.Founding || followers.hasEach(a.Members)) {
			c.begin(v, home, is, followers)
		}
		c.prove(v, home, is, followers)
	}
}

// begin lets a term begin once all that its followers store is applied. If one of them is lost meanwhile, the others
// suffice: it may have had something alone.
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
	if v.Local.Applied.Covers(t.inherits) || v.Local.Applied.Covers(c.tracker.Look().WithoutLost(t.inherits)) {
		c.tracker.RelayEarly(nil)
		c.update(func() { t.open, t.doubtful = true, !followers.hasEach(v.vote.Assignment.Members) })
	}
}

// prove finds the latest question that most members have answered as followers of the leader.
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
		if v.vote.Assignment.Most(answered) {
			c.update(func() { c.terms[home].proved, c.terms[home].provedAt = q.Sent, q.at })
			return
		}
	}
}

// report tells the peers of this region's standing, if that has changed, and of its vote, if that is settled.
func (c *Election) report(v *view, settled bool) {
	c.mu.Lock()
	vote := c.vote
	s := position.Standing{Blank: c.blank, Proposes: c.proposal, Able: c.isAble(v.self), Resigned: maps.Clone(c.ended)}
	c.mu.Unlock()
	if settled {
		s.Vote = &vote
	}
	c.tracker.SetStanding(s)
}
