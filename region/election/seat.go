package election

import (
	"context"
	"errors"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// Errors of Enter and Confirm.
var (
	ErrNotLeader = errors.New("another region decides about the handle")
	ErrNoLeader  = errors.New("the regions have not agreed yet who decides about the handle")
	errReplaced  = errors.New("an older copy may have taken the database's place")
	errOver      = errors.New("another region is to decide about the handle")
)

// Leads reports whether only leaders decide that the regions have agreed on, or may have. Otherwise topology.yaml
// says who does.
func (c *Election) Leads() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.vote.Assignment.Leads() || !c.votes && len(c.tracker.Look().World().Voters()) >= fewest
}

// Assignment is the last one that this region has accepted; nil if there is none. It is read only.
func (c *Election) Assignment() *region.Assignment {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.vote.Assignment
}

// Leader is the region that decides about a handle, as far as this one knows.
func (c *Election) Leader(name string) string {
	a := c.Assignment()
	return a.Leader(homeOf(a, name)).Region
}

// WaitMoved returns when another region than from decides about a handle, or ctx ends.
func (c *Election) WaitMoved(ctx context.Context, name, from string) {
	for {
		c.mu.Lock()
		a, changed := c.vote.Assignment, c.changed
		c.mu.Unlock()
		if a.Leader(homeOf(a, name)).Region != from {
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

func homeOf(a *region.Assignment, name string) string {
	if a == nil {
		return ""
	}
	return topology.Handles{Shards: a.Shards, Owners: a.Owners}.Owner(name)
}

// Seat lets one request decide about a handle.
type Seat struct {
	Term uint64
	// Doubtful: a region that is out of reach may have decided otherwise in an earlier term. So what was decided in
	// earlier ones must be decided again before it is told to anybody.
	Doubtful bool

	election *Election
	home     string
	term     *term
	since    time.Time
	replaced uint64
}

// Enter returns a seat once this region may decide about the handle. If it is about to, Enter waits for that
// until ctx ends. The caller must leave the seat.
func (c *Election) Enter(ctx context.Context, name string) (*Seat, error) {
	for {
		c.mu.Lock()
		a, changed := c.vote.Assignment, c.changed
		home := homeOf(a, name)
		is, t := a.Leader(home), c.terms[home]
		if t != nil && t.leader == is && t.open && t.closing.IsZero() && !t.over.Load() {
			t.inside++
			c.mu.Unlock()
			return &Seat{is.Term, t.doubtful, c, home, t, time.Now(), c.tracker.Replacements()}, nil
		}
		c.mu.Unlock()
		if is.Region != "" && is.Region != c.cfg.Region {
			return nil, ErrNotLeader
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, ErrNoLeader
		}
	}
}

// Leave gives the seat back.
func (s *Seat) Leave() {
	s.election.mu.Lock()
	defer s.election.mu.Unlock()
	if s.term.inside--; s.term.inside == 0 && !s.term.closing.IsZero() {
		s.election.rouse()
	}
}

func (c *Election) rouse() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// Confirm returns once an answer may be given that rests on the entry at p: most members store it and have followed
// this leader since it entered, or lately enough.
func (s *Seat) Confirm(ctx context.Context, p region.Position) error {
	c := s.election
	if p.Seq > 0 {
		follows := func(r *region.Report) bool {
			return r.Vote != nil && r.Vote.Assignment.Leader(s.home) == s.term.leader
		}
		enough := func(stores func(string) bool) bool { return s.term.over.Load() || c.durable.Load().met(stores) }
		if err := c.tracker.WaitAmong(ctx, crdt.Vector{p.Origin: p.Seq}, follows, enough); err != nil {
			return err
		}
	}
	if err := s.follow(ctx); err != nil {
		return err
	}
	if now := c.tracker.Look(); now.Replacements() != s.replaced || !now.HasOwnDecisions() {
		return errReplaced
	}
	return nil
}

// follow waits until most members are known to follow the leader.
func (s *Seat) follow(ctx context.Context) error {
	c := s.election
	for {
		c.mu.Lock()
		t, changed := s.term, c.changed
		left := lease - max(time.Since(t.proved), sinceBoot()-t.provedAt)
		proved := left > 0 || t.proved.After(s.since)
		if left < lease/2 {
			c.ask()
		}
		c.mu.Unlock()
		switch {
		case t.over.Load():
			return errOver
		case proved:
			return nil
		}
		select {
		case <-changed:
		case <-time.After(askEvery):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

const (
	askEvery = 100 * time.Millisecond
	// maxAsked is how many questions may wait for their answers.
	maxAsked = 128
)

// ask asks the members whether they follow, unless it just did. The caller has locked mu.
func (c *Election) ask() {
	if n := len(c.asked); n > 0 && time.Since(c.asked[n-1].Sent) < askEvery {
		return
	}
	if len(c.asked) == maxAsked {
		c.asked = c.asked[1:]
	}
	at := sinceBoot()
	c.asked = append(c.asked, question{c.tracker.Ask(), at})
}
