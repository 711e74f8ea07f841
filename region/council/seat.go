package council

import (
	"context"
	"errors"
	"slices"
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
func (c *Council) Leads() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.vote.Assignment.Leads() || !c.votes && len(c.tracker.Look().World().Voters()) >= fewest
}

// Assignment is the last one that this region has accepted; nil if there is none. It is read only.
func (c *Council) Assignment() *region.Assignment {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.vote.Assignment
}

// Leader is the region that decides about a handle, as far as this one knows.
func (c *Council) Leader(name string) string {
	a := c.Assignment()
	return a.Leader(homeOf(a, name)).Region
}

// WaitMoved returns when another region than from decides about a handle, or ctx ends.
func (c *Council) WaitMoved(ctx context.Context, name, from string) {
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

	council  *Council
	home     string
	term     *term
	since    time.Time
	replaced uint64
}

// Enter returns a seat once this region may decide about the handle. If it is about to, Enter waits for that
// until ctx ends. The caller must leave the seat.
func (c *Council) Enter(ctx context.Context, name string) (*Seat, error) {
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
	s.council.mu.Lock()
	defer s.council.mu.Unlock()
	if s.term.inside--; s.term.inside == 0 && !s.term.closing.IsZero() {
		s.council.rouse()
	}
}

func (c *Council) rouse() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// Confirm returns once an answer may be given that rests on the entry at p: most members store it and have followed
// this leader since it entered, or lately enough.
func (s *Seat) Confirm(ctx context.Context, p region.Position) error {
	c := s.council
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
	c := s.council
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
func (c *Council) ask() {
	if n := len(c.asked); n > 0 && time.Since(c.asked[n-1].Sent) < askEvery {
		return
	}
	if len(c.asked) == maxAsked {
		c.asked = c.asked[1:]
	}
	at := sinceBoot()
	c.asked = append(c.asked, question{c.tracker.Ask(), at})
}

// Resign hands this region's part in decisions about handles to others, and returns when it has none, or nobody can take it,
// or ctx ends.
func (c *Council) Resign(ctx context.Context) {
	c.resignUntil(ctx, func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return !c.needed() || !c.relief
	})
}

// Leave is Resign for a region that does not come back. It waits until the world that stays can decide without it, unless too few of
// its voters are left for that, or a new generation lets it decide anyway.
func (c *Council) Leave(ctx context.Context, world region.World) {
	c.resignUntil(ctx, func() bool {
		c.mu.Lock()
		votes, a, needed := c.votes, c.vote.Assignment, c.needed()
		c.mu.Unlock()
		if !votes { // what it has agreed to is not known yet, unless that is nothing
			_, cycle, err := c.store.Vote(ctx)
			return err == nil && cycle == 0
		}
		listed := func(name string) bool { return slices.Contains(c.tracker.Look().World().Voters(), name) }
		return !a.Leads() || world.Generation > a.Generation || !a.Most(listed) || !needed && !a.Changes() && c.spares(a, world)
	})
}

// spares reports whether most members are in reach among those that stay, or cannot be. If the regions are about to agree on an
// earlier change of topology.yaml, this one is still needed.
func (c *Council) spares(a *region.Assignment, world region.World) bool {
	v := &view{}
	c.look(v)
	stays := func(name string) bool {
		return slices.Contains(world.Regions, name) || name == region.Witness && world.Witness
	}
	if a.World != v.World.Digest && v.unanimous() {
		return false
	}
	return !a.Most(stays) || a.Most(func(name string) bool { return stays(name) && v.present(name) })
}

func (c *Council) resignUntil(ctx context.Context, done func() bool) {
	c.update(func() { c.leaving = true })
	c.rouse()
	for ctx.Err() == nil {
		c.mu.Lock()
		changed := c.changed
		c.mu.Unlock()
		if done() {
			return
		}
		select {
		case <-changed:
		case <-time.After(idleEvery):
		case <-ctx.Done():
		}
	}
}

// needed reports whether this region leads, or has to store each decision. The caller has locked mu.
func (c *Council) needed() bool {
	a := c.vote.Assignment
	if !c.valid || a != nil && slices.Contains(a.Holders, c.cfg.Region) {
		return true
	}
	for _, is := range leaders(a) {
		if is.Region == c.cfg.Region && is.Process == c.cfg.Process {
			return true
		}
	}
	return false
}
