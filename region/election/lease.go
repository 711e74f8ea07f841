package election

import (
	"context"
	"errors"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// Errors returned by Election.Acquire and LeaseGuard.Confirm.
var (
	ErrNotLeader        = errors.New("another region is the leader for the handle")
	ErrNoLeader         = errors.New("the regions have not yet elected a leader for the handle")
	errDatabaseReplaced = errors.New("the database may have been rolled back")
	errTermEnded        = errors.New("this region's term as leader for the handle has ended")
)

// UsesElectedLeaders reports whether handles (unique names) are owned by elected leaders, instead of the fixed owners in
// topology.yaml. A region that has not loaded its stored vote yet cannot know, and returns true if there are enough
// voters for elections.
func (c *Election) UsesElectedLeaders() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.vote.Assignment.HasLeaders() || !c.mayVote && len(c.tracker.View().World().Voters()) >= minVoters
}

// Assignment returns the last assignment that this region has accepted, or nil. The caller must not modify it.
func (c *Election) Assignment() *region.Assignment {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.vote.Assignment
}

// Leader returns the region that leads the named handle according to the accepted assignment, or "" if there is none.
func (c *Election) Leader(name string) string {
	a := c.Assignment()
	return a.Leader(homeRegionOfHandle(a, name)).Region
}

// WaitLeaderChange waits until oldLeader no longer leads the named handle, or until ctx ends.
func (c *Election) WaitLeaderChange(ctx context.Context, name, oldLeader string) {
	for {
		c.mu.Lock()
		a, changed := c.vote.Assignment, c.changed
		c.mu.Unlock()
		if a.Leader(homeRegionOfHandle(a, name)).Region != oldLeader {
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

func homeRegionOfHandle(a *region.Assignment, name string) string {
	if a == nil {
		return ""
	}
	return topology.HandleSharding{Shards: a.ShardCount, ShardsByHome: a.ShardsByHome}.Owner(name)
}

// A LeaseGuard ties one request for a handle to a term of this leader. Holding a guard does not guarantee leadership:
// the request must call Confirm before it responds.
type LeaseGuard struct {
	Term uint64
	// MustRewriteOldClaims is true if a member was missing when this leader took over. That member may hold an
	// unacknowledged write of an earlier term, which could later override a claim. Rewriting the claim in the current
	// term prevents that, because the higher term wins.
	MustRewriteOldClaims bool

	election             *Election
	homeRegion           string
	term                 *term
	acquiredAt           time.Time
	dbRollbacksAtAcquire uint64
}

// Acquire returns a guard for the open term in which this region leads the named handle. It returns ErrNotLeader if
// another region leads. Otherwise it waits for a term to open, and returns ErrNoLeader if ctx ends first. The caller
// must call Release on the guard.
func (c *Election) Acquire(ctx context.Context, name string) (*LeaseGuard, error) {
	for {
		c.mu.Lock()
		a, changed := c.vote.Assignment, c.changed
		home := homeRegionOfHandle(a, name)
		leader, t := a.Leader(home), c.terms[home]
		if t != nil && t.leader == leader && t.openForRequests && t.resigningSince.IsZero() && !t.ended.Load() {
			t.activeRequests++
			c.mu.Unlock()
			return &LeaseGuard{leader.Term, t.mustRewriteOldClaims, c, home, t, time.Now(), c.tracker.DatabaseRollbackCount()}, nil
		}
		c.mu.Unlock()
		if leader.Region != "" && leader.Region != c.cfg.Region {
			return nil, ErrNotLeader
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, ErrNoLeader
		}
	}
}

// Release marks the request as finished. A resigning leader ends its term when the last guard is released.
func (s *LeaseGuard) Release() {
	s.election.mu.Lock()
	defer s.election.mu.Unlock()
	if s.term.activeRequests--; s.term.activeRequests == 0 && !s.term.resigningSince.IsZero() {
		s.election.triggerStep()
	}
}

func (c *Election) triggerStep() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// Confirm waits until the leader may safely send a response that is based on the log entry at p. It requires that:
//
//   - A quorum of this leader's followers stores the entry, so every later leader inherits it.
//   - The lease is valid, so no other leader can have made the response stale.
//   - The database was not rolled back during the request.
func (s *LeaseGuard) Confirm(ctx context.Context, p region.Position) error {
	c := s.election
	if p.Seq > 0 {
		defer s.term.awaitFirstWaiter(ctx, p)()
		follows := func(r *region.Report) bool {
			return r.Vote != nil && r.Vote.Assignment.Leader(s.homeRegion) == s.term.leader
		}
		enough := func(stores func(string) bool) bool {
			return s.term.ended.Load() || c.durability.Load().satisfiedBy(stores)
		}
		if err := c.tracker.WaitStoredByQuorum(ctx, crdt.Vector{p.Origin: p.Seq}, follows, enough); err != nil {
			return err
		}
	}
	if err := s.waitForLease(ctx); err != nil {
		return err
	}
	if now := c.tracker.View(); now.DatabaseRollbackCount() != s.dbRollbacksAtAcquire || !now.HasAllOwnHandleWrites() {
		return errDatabaseReplaced
	}
	return nil
}

// awaitFirstWaiter lets only the first of the requests in the log entry at p watch the peers, until it calls done.
// Otherwise each report and commit would wake the thousands of claims of a batch.
func (t *term) awaitFirstWaiter(ctx context.Context, p region.Position) (done func()) {
	own := make(chan struct{})
	first, exists := t.quorumWaits.LoadOrStore(p, own)
	if !exists {
		return func() {
			t.quorumWaits.Delete(p)
			close(own)
		}
	}
	select {
	case <-first.(chan struct{}):
	case <-ctx.Done():
	}
	return func() {}
}

// waitForLease confirms that this process was the leader at some point during the request. It waits until the lease is
// valid, or until a quorum has acknowledged a probe (heartbeat) sent after the request began. It starts a renewal when
// less than half of the lease remains.
func (s *LeaseGuard) waitForLease(ctx context.Context) error {
	c := s.election
	for {
		c.mu.Lock()
		t, changed := s.term, c.changed
		left := leaseDuration - max(time.Since(t.leaseStart), sinceBoot()-t.leaseStartSinceBoot)
		confirmed := left > 0 || t.leaseStart.After(s.acquiredAt)
		if left < leaseDuration/2 {
			c.sendProbe()
		}
		c.mu.Unlock()
		switch {
		case t.ended.Load():
			return errTermEnded
		case confirmed:
			return nil
		}
		select {
		case <-changed:
		case <-time.After(probeInterval):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

const (
	probeInterval = 100 * time.Millisecond
	// maxRememberedProbes is the number of recent lease-renewal probes whose send times are remembered.
	maxRememberedProbes = 128
)

// sendProbe asks the members to confirm this leader, at most once per probeInterval. The caller must hold mu.
func (c *Election) sendProbe() {
	if n := len(c.leaseProbes); n > 0 && time.Since(c.leaseProbes[n-1].SentAt) < probeInterval {
		return
	}
	if len(c.leaseProbes) == maxRememberedProbes {
		c.leaseProbes = c.leaseProbes[1:]
	}
	at := sinceBoot()
	c.leaseProbes = append(c.leaseProbes, leaseProbe{c.tracker.SendProbe(), at})
}
